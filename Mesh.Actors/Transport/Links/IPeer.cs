using Mesh.Contracts;
using Mesh.FailureDetection;

namespace Mesh.Transport;

/// <summary>A node as a route sees it: this node, or one behind a link. Thread-safe.</summary>
internal interface IPeer : ICandidate
{
    /// <summary>Smoothed round trip; null for this node itself, and before the first pong.</summary>
    TimeSpan? RoundTrip { get; }

    /// <summary>Whether it can stand in for the silent owner of durable keys.</summary>
    bool CanStandIn => false;

    /// <summary>Whether another node may stand in for it, because it is silent or stands aside.</summary>
    bool IsAbsent => false;

    /// <summary>What the node reports as a replica. The report of a node that has fallen silent does not count.</summary>
    ReplicaStatus Status => ReplicaStatus.None;

    /// <summary>Takes the request and publishes it as in flight, or leaves it with the caller. Doesn't throw.</summary>
    SendResult TrySend(InFlightRequest request);

    /// <summary>Called when nothing waits any more for a request that was sent here.</summary>
    void AttemptEnded();

    /// <summary>
    /// Notifies the node that no caller waits for an attempt any more. Best effort: it never blocks, and the message may be lost.
    /// </summary>
    /// <param name="id">The attempt's <see cref="InFlightRequest.WireId"/>.</param>
    void Cancel(ulong id);
}
