using System.Text;
using Mesh.Contracts;
using Mesh.Membership;

namespace Mesh.Keys;

/// <summary>Reads the mark of a stored message whose sender could not evaluate <c>[Authorize]</c>.</summary>
/// <remarks>
/// A stored format of releases 1.x, whose messages can lack the list of passed checks. The value names the message's receiver and method,
/// because the messages that the receiver sends inherit the context.
/// </remarks>
internal static class DeliveryCheck
{
    private const string Name = "mesh-authorize";

    /// <summary>Whether the current context asks for a check of a call.</summary>
    public static bool IsRequested(MeshCall call) => AmbientContext.Current?.Find(Name) is { } value
        && call.MethodNames.Any(method => value.Json.SequenceEqual(CreateValue(call.Service, call.Key, method)));

    private static byte[] CreateValue(string service, string key, string method) =>
        Encoding.ASCII.GetBytes($"\"{Ring.PositionOf($"{service}/{method.ToUpperInvariant()}/{key}"):x16}\"");
}
