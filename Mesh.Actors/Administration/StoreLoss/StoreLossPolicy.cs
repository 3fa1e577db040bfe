using System.Collections.Immutable;
using Akka.Cluster;
using Mesh.Membership;

namespace Mesh.Administration;

/// <summary>Decides what a node does when the store of its typed services takes no writes. Pure.</summary>
/// <remarks>
/// The keys that it owns can't be served until the store takes them or another node has them. So it leaves if others can write, and several leave
/// if a majority of the voters can. If no other node can, the database is at fault, and keys that move would be no better off.
/// </remarks>
internal static class StoreLossPolicy
{
    /// <summary>How long others do better before a node leaves. After a restart of the database all nodes reach it again within less.</summary>
    public static readonly TimeSpan LeaveAfter = TimeSpan.FromSeconds(5);

    private const int SampleSize = 4;

    /// <summary>Returns the peers that a replica asks first. The replica asks the remaining peers only if one of these can write.</summary>
    /// <remarks>In an outage of the database, all nodes would otherwise ask each other. Consecutive checks cover all peers.</remarks>
    /// <param name="self">The replica's name. Each replica begins after its own name, which spreads the queries.</param>
    /// <param name="peers">The sorted names of the other nodes.</param>
    /// <param name="check">The number of the check.</param>
    public static string[] SamplePeers(string self, string[] peers, long check)
    {
        var start = peers.Count(peer => string.CompareOrdinal(peer, self) < 0) + (check * SampleSize);
        return [.. Enumerable.Range(0, Math.Min(SampleSize, peers.Length)).Select(offset => peers[(start + offset) % peers.Length])];
    }

    /// <summary>Judges the loss from this node's point of view.</summary>
    public static StoreLossStep Judge(StoreLossFacts facts) =>
        !facts.OthersDoBetter ? StoreLossStep.Wait
        : !facts.OthersSuffice ? StoreLossStep.Stay
        : facts.WorseFor < LeaveAfter ? StoreLossStep.Wait
        : StoreLossStep.Leave;

    /// <summary>Returns whether a failure must be logged: it is the first one, or it no longer affects the same nodes.</summary>
    /// <remarks>When the database stops, the first node that notices briefly concludes that the other nodes can still write.</remarks>
    public static bool HasNewCause(StoreFault? previous, StoreFault current) => previous?.OthersDoBetter != current.OthersDoBetter;
}

/// <summary>What a node does that has lost its store.</summary>
internal enum StoreLossStep
{
    /// <summary>Nothing yet.</summary>
    Wait,

    /// <summary>Nothing: without the nodes that have lost it the cluster would lose its majority of voters.</summary>
    Stay,

    /// <summary>It leaves the cluster, and starts again.</summary>
    Leave,
}

/// <summary>What is known when a node has lost its store.</summary>
/// <param name="View">The cluster.</param>
/// <param name="Voters">The voters.</param>
/// <param name="Answers">What the other nodes say of theirs.</param>
/// <param name="WorseFor">For how long others have done better.</param>
internal sealed record StoreLossFacts(
    MeshView View, Quorum Voters, ImmutableArray<NodeAnswer<StoreAnswer>> Answers, TimeSpan WorseFor = default)
{
    /// <summary>Whether each service that this node stores has another node whose store takes writes.</summary>
    public bool OthersDoBetter =>
        View.Self is { } self
        && Others.Any(CanStore) // a replica has a store even if it stores no service
        && self.Services.Where(self.StoresStateOf).All(service => Others.Any(member => member.StoresStateOf(service) && CanStore(member)));

    /// <summary>Whether a majority of voters remains without this node, and without those that may leave for the same reason.</summary>
    /// <remarks>Replicas need no majority.</remarks>
    public bool OthersSuffice => View.Self is { IsReplica: true }
        || Others.Count(member => Voters.IndexOf(member.Address) != Quorum.None && !HasLost(member)) >= Voters.Majority;

    private IEnumerable<MeshMember> Others =>
        View.Members.Where(member => member.Node != View.Self?.Node && member is { Status: MemberStatus.Up, Reachable: true });

    private bool HasLost(MeshMember member) => Answers.Any(answer => answer.Node == member.Name && answer.Value is { IsLost: true });

    private bool CanStore(MeshMember member) => Answers.Any(answer => answer.Node == member.Name && answer.Value is { TakesWrites: true });
}
