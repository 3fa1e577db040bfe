using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Mesh.Telemetry;

namespace Mesh.Gateway.Http;

/// <summary>The body of a health check that passes.</summary>
/// <param name="Status"><c>live</c> or <c>ready</c>.</param>
/// <param name="Node">This node's name; null for anonymous callers from other machines.</param>
/// <param name="Checks">The results of all checks; null for anonymous callers from other machines, and where there are no checks.</param>
internal sealed record HealthDocument(
    string Status,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Node,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] ImmutableArray<CheckDocument>? Checks);

/// <summary>The current result of one check.</summary>
/// <param name="Name"><c>drain</c>, <c>member</c>, <c>lease</c>, <c>links</c>, <c>upstreams</c> or <c>store</c>.</param>
/// <param name="Status"><c>pass</c>, <c>fail</c>, or <c>warn</c>: something is wrong, and no other node does better.</param>
/// <param name="Reason">What is wrong, as a sentence; absent when it passes.</param>
internal sealed record CheckDocument(
    string Name, string Status, [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Reason)
{
    internal static CheckDocument Of(ReadinessCheck check) =>
        new(
            check.Name,
            !check.Passes ? "fail" : check.Warning is null ? "pass" : "warn",
            (check.Reason ?? check.Warning) is { } why ? Redaction.Of(why) : null);
}
