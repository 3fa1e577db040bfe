using System.Diagnostics;
using Mesh.Contracts;

namespace Mesh;

/// <summary>
/// A request that an Akka.NET actor sends to Mesh's routing actor, either on its own node (<c>/user/mesh/router</c>) or through a
/// <c>ClusterClient</c>. The routing actor replies with a <see cref="RequestResult"/>.
/// </summary>
/// <param name="Service">The name of the service.</param>
/// <param name="Key">The key (1 to 1,024 bytes of UTF-8), or null for a request without a key.</param>
/// <param name="Payload">The bytes to send. Do not modify them until the reply arrives.</param>
public sealed record MeshRequest(string Service, string? Key, ReadOnlyMemory<byte> Payload)
{
    /// <summary>Optional settings of the request.</summary>
    public RequestOptions Options { get; init; }

    /// <summary>
    /// The trace context of the request. Set it if the message travels to another process, for example through a <c>ClusterClient</c>.
    /// </summary>
    /// <remarks>
    /// If the value is null, Mesh uses the activity that was current when the request was created, but only on the same node. A node whose
    /// release does not have this property cannot read a request with a trace context. Upgrade all nodes before you set it.
    /// </remarks>
    public ActivityContext? Trace { get; init; }

    /// <summary>
    /// The trace context at the time when the request was created or deserialized. The
    /// routing actor has another activity, or none.
    /// </summary>
    internal ActivityContext Current { get; } = Activity.Current?.Context ?? default;

    /// <summary>The calls of keyed actors that wait for the request, if a handler of this process created it.</summary>
    internal CallChain? Chain { get; } = RunningCall.CurrentChain;

    /// <summary>
    /// The size of a payload that was too large for the control plane, and the largest that it carries there. The payload is empty
    /// then: only this arrived.
    /// </summary>
    internal (int PayloadBytes, int Limit)? Excess { get; init; }
}
