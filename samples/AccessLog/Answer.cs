using System.Text.Json;

namespace Mesh.Samples.AccessLog;

/// <summary>The result of one request, in the terms of the gateway's problem details, for all transports.</summary>
/// <param name="Outcome">The outcome, such as <c>replied</c> or <c>rejected</c>, or <c>transport-failed</c> if no reply arrived.</param>
/// <param name="Reason">The reason for the outcome, or <c>none</c> after a success.</param>
/// <param name="Node">The node that replied, or null if it is unknown.</param>
/// <param name="Payload">The reply. It is empty unless the request succeeded.</param>
/// <param name="Detail">The error message, or null after a success.</param>
internal sealed record Answer(string Outcome, string Reason, string? Node, ReadOnlyMemory<byte> Payload, string? Detail)
{
    /// <summary>Whether the handler ran and answered.</summary>
    public bool IsReplied => Outcome == "replied";

    /// <summary>Converts the result of a request that did not use a gateway.</summary>
    public static Answer Of(in RequestResult result) => new(
        Word(result.Outcome.ToString()), Word(result.Reason.ToString()), result.Node, result.Payload, result.Detail);

    /// <summary>Creates the result of a request that received no reply.</summary>
    public static Answer TransportFailed(string reason, string detail) =>
        new("transport-failed", reason, null, default, detail);

    private static string Word(string name) => JsonNamingPolicy.KebabCaseLower.ConvertName(name);
}
