namespace Mesh.Membership;

/// <summary>
/// The state that a node publishes about one service's ring. In a full mesh, all peers receive it: on change, on each new
/// connection and each second. In a larger cluster, the node's neighbours receive it, and relay it for strict services.
/// </summary>
/// <param name="Service">The service's name.</param>
/// <param name="Digest">The digest of the node's current ring.</param>
/// <param name="Term">
/// Grows with each ring of the service, and is the same on all nodes once they agree. 0 unless the service is strict.
/// </param>
/// <param name="Released">
/// Whether the node holds no key that another node owns on this ring, and waits for no removed node's lease to expire.
/// </param>
internal readonly record struct RingState(string Service, ulong Digest, long Term, bool Released)
{
    /// <summary>
    /// The keys of other owners that still run calls on the node, once it has released all the rest. Null if it has released all keys or
    /// not yet the rest, or if there are too many.
    /// </summary>
    public BusyKeys? Busy { get; init; }

    /// <summary>Whether nodes relay it to those without a link to the sender: handover waits for it.</summary>
    public bool IsRelayed => Term > 0;
}
