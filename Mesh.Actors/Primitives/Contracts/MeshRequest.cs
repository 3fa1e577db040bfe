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
    /// Whether the request waits until the earlier requests with this property have ended, if they have the same service and key and went
    /// to the same routing actor. The requests of one sender then take effect in order, also across a failover.
    /// </summary>
    /// <remarks>
    /// Only a request that has ended as <see cref="Outcome.Unknown"/> can take effect after later requests. The wait counts toward a
    /// <see cref="RequestOptions.Deadline"/> that you set, and the default deadline begins after the wait. Beyond the service's
    /// <c>mailbox-limit</c> or <c>queue-limit</c>, the request is rejected as <see cref="Reason.Overloaded"/>.
    /// </remarks>
    public bool KeepOrder { get; init; }

    /// <summary>
    /// The trace context of the request. Set it if the message travels to another process, for example through a <c>ClusterClient</c>.
    /// </summary>
    /// <remarks>
    /// If the value is null, Mesh uses the activity that was current when the request was created, but only on the same node.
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
