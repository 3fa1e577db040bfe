using System.Text;
using Mesh.Contracts;
using Mesh.Membership;

namespace Mesh.Invoking;

/// <summary>Marks a message whose sender could not evaluate <c>[Authorize]</c>, because its process lacks the receiver's class.</summary>
/// <remarks>
/// A stored format. The value does not identify the caller, so nodes that do not know it pass it on. It names the message's receiver and
/// method, because the messages that the receiver sends inherit the context. Earlier releases check a message on delivery only if it has
/// this value.
/// </remarks>
internal static class DeliveryCheck
{
    private const string Name = "mesh-authorize";

    public static RequestContext AddTo(RequestContext? context, string service, string key, string method) =>
        RequestContext.Add(context, new(Name, identifiesCaller: false, CreateValue(service, key, method)));

    /// <summary>Whether the current context asks for a check of a call.</summary>
    public static bool IsRequested(MeshCall call) => AmbientContext.Current?.Find(Name) is { } value
        && call.MethodNames.Any(method => value.Json.SequenceEqual(CreateValue(call.Service, call.Key, method)));

    private static byte[] CreateValue(string service, string key, string method) =>
        Encoding.ASCII.GetBytes($"\"{Ring.PositionOf($"{service}/{method.ToUpperInvariant()}/{key}"):x16}\"");
}
