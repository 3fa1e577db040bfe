using System.Runtime.CompilerServices;

namespace Mesh.Membership;

/// <summary>The ring that a node reports.</summary>
/// <param name="Service">The service.</param>
/// <param name="Node">The node's name.</param>
/// <param name="Digest">The ring's digest.</param>
internal readonly record struct RingReport(string Service, string Node, ulong Digest)
{
    /// <summary>Reports older than this are stale: two and a half times the interval of one second at which nodes report.</summary>
    public static readonly TimeSpan FreshFor = TimeSpan.FromSeconds(2.5);

    // Hashing a whole ring is slow, and the digest is needed each second.
    private static readonly ConditionalWeakTable<ServiceView, StrongBox<ulong>> Digests = [];

    /// <summary>
    /// Returns the digest that a node reports for a service's ring. For a strict service, it covers the incarnations of the
    /// nodes, too: a release from before a restart is void.
    /// </summary>
    public static ulong DigestOf(ServiceView service) => Digests.GetValue(service, static known => new(
        known.Members.Any(member => member.IsStrictFor(known.Name)) ? IncarnationRing.DigestOf(known) : known.Ring.Digest)).Value;

    /// <summary>Returns the members' current reports on all services that this node knows, its own first.</summary>
    public static IEnumerable<RingReport> All(MeshView view, StateGossip states, TimeSpan now) =>
        view.Services.Values.SelectMany(service => Of(service, view, states, now));

    /// <summary>
    /// Returns the members' current reports on one service, this node's first. Without a full mesh, only the nodes whose
    /// neighbour this one is report to it: all nodes agree if all neighbours do.
    /// </summary>
    public static IEnumerable<RingReport> Of(ServiceView service, MeshView view, StateGossip states, TimeSpan now)
    {
        if (view.Self is not { } self)
        {
            yield break;
        }

        yield return new RingReport(service.Name, self.Name, DigestOf(service));
        foreach (var (peer, report) in states.DirectPeers)
        {
            if (report.RingOf(service.Name) is { } received && (IsFresh(received.At) || IsFresh(report.ConfirmedAt)))
            {
                yield return new RingReport(service.Name, peer.Name, received.State.Digest);
            }
        }

        bool IsFresh(TimeSpan? at) => now - at < FreshFor;
    }
}
