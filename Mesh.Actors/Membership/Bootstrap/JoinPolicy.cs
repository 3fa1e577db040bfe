using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Mesh.Configuration;

namespace Mesh.Membership;

/// <summary>Decides how a node replies to one that looks for a cluster. Pure.</summary>
/// <param name="Self">The node that was asked.</param>
/// <param name="Members">The members of its cluster; empty while it is in none.</param>
/// <param name="Status">The status of its cluster; null while it is in none.</param>
/// <param name="Vote">The node that it votes for to form a cluster; null for none.</param>
/// <param name="IsCommitted">Whether it is joining or forming a cluster.</param>
/// <param name="IsSuspect">Whether it suspects a member.</param>
internal sealed record JoinPolicy(
    JoiningNode Self,
    ImmutableArray<MeshMember> Members,
    ClusterStatus? Status,
    HostPort? Vote,
    bool IsCommitted,
    Func<MeshMember, bool> IsSuspect)
{
    /// <summary>Whether both nodes must have the same seeds. False in replica mode.</summary>
    public bool HasSeeds { get; init; } = true;

    /// <summary>Whether the node is forming a cluster. If a slow founder were silent, the other voters would form a second cluster.</summary>
    public bool IsFounder { get; init; }

    /// <returns>The reply, null for none, and the member that the cluster must down because of it.</returns>
    public (BootstrapMessage? Answer, Address? Down) Answer(JoiningNode asker)
    {
        var reasons = Faults(asker).ToImmutableArray();
        var holder = Members.FirstOrDefault(member => member.Name == asker.Name && Voters.AddressOf(member.Address) != asker.Address);
        if (holder is not null && IsHealthy(holder))
        {
            reasons = reasons.Add(NameFault(asker, holder.Name, Voters.AddressOf(holder.Address).ToString()));
        }

        var rivals = Members.Where(member => ApplicationConflict.Find(asker.ClusterName, asker.Application, member) is not null).ToList();
        if (rivals.Find(IsHealthy) is { } rival)
        {
            reasons = reasons.Add(ApplicationConflict.Find(asker.ClusterName, asker.Application, rival)!);
        }

        if (!reasons.IsEmpty)
        {
            return (new Refused(Status is not null, reasons), null);
        }

        if (rivals is [var departing, ..])
        {
            return (new Wait($"the unhealthy or departing node {departing.Name} runs another application, and the cluster must remove it first"), null);
        }

        if (holder is not null)
        {
            // A suspicion may pass; a member that the cluster itself can't reach stays away for seconds at least. Without a reachable
            // majority of voters, this side may be the one that is partitioned off.
            var isLost = Status is { HasQuorum: true } && !holder.Reachable
                && holder.Status is MemberStatus.Joining or MemberStatus.WeaklyUp or MemberStatus.Up;
            var wait = new Wait($"the name {asker.Name} is still in use by an unhealthy or departing node at "
                + $"{Voters.AddressOf(holder.Address)}, which the cluster must remove first");
            return (wait, isLost ? holder.Address : null);
        }

        return (
            Status is not null ? new InCluster(Self.Incarnation, Status) { Voters = Self.ChangedVoters }
            : IsFounder ? new Wait($"{Self.Address} is forming the cluster")
            : IsCommitted ? null
            : new InNone(Self.Seeds, Vote) { Voters = Self.ChangedVoters },
            null);
    }

    /// <summary>A member that is leaving or Down releases its name soon.</summary>
    private bool IsHealthy(MeshMember holder) =>
        holder.Status is MemberStatus.Joining or MemberStatus.WeaklyUp or MemberStatus.Up && holder.Reachable && !IsSuspect(holder);

    private IEnumerable<string> Faults(JoiningNode asker)
    {
        if (!Self.SharesVersionWith(asker))
        {
            yield return $"this node supports data plane protocol versions {asker.MinVersion} to {asker.MaxVersion}, but {Self} supports "
                + $"versions {Self.MinVersion} to {Self.MaxVersion}. Run compatible versions of Mesh on all nodes. "
                + "Mesh 1.x and Mesh 2 form no cluster: see docs/releases/2.0.0.md.";
        }

        if (asker.SharedSettings != Self.SharedSettings)
        {
            yield return $"the settings that must be equal on all nodes are {asker.SharedSettings}; they must be {Self.SharedSettings}, as "
                + $"on {Self}.";
        }

        // Each node counts leases and fences by its own list. The order matters only to nodes that form a cluster. If the lists have
        // different numbers, the node with the older one learns the other.
        var isVoter = asker.Seeds.Contains(asker.Address) || Self.Seeds.Contains(asker.Address);
        var differs = isVoter ? !asker.Seeds.SequenceEqual(Self.Seeds) : !asker.Seeds.ToHashSet().SetEquals(Self.Seeds);
        if (HasSeeds && differs && asker.List == Self.List)
        {
            yield return Self.List > 0
                ? $"the voters that this node has stored are {List(asker.Seeds)}; they must be {List(Self.Seeds)}, as on {Self}. If \"voters recover\" "
                    + $"was run on both, delete this node's {VoterFile.Name} in mesh.node.directory."
                : $"mesh.node.seeds is {List(asker.Seeds)}; it must be {List(Self.Seeds)}, "
                    + $"{(isVoter ? "in this order" : "in any order")}, as on {Self}.";
        }

        if (asker.Database is { } database && Self.Database is { } own && database.Id != own.Id)
        {
            var fault = database.Name == own.Name
                ? $"the database {own.Name} is not the same database that {Self} has opened. "
                  + "Either the database was recreated, or each machine connects to a separate server."
                : $"the connection string names the database {database.Name}; it must name the cluster's database, {own.Name}, as on {Self}.";
            yield return $"{fault} The keys of this node would appear to be empty.";
        }

        // A node without a name fits any cluster, so that a rolling update can add the setting, and a rollback can remove it.
        var names = Members.Select(member => member.ClusterName).Prepend(Self.ClusterName).OfType<string>();
        if (asker.ClusterName is { } asked && names.FirstOrDefault(name => name != asked) is { } required)
        {
            yield return $"mesh.cluster.name is {asked}; it must be {required}, as in the cluster of {Self}. "
                + "If these nodes run different applications, give each application its own database or schema.";
        }

        // If the node that was asked is a member, it is one of Members, and checked there.
        if (Members.IsEmpty && asker.Name == Self.Name && asker.Address != Self.Address)
        {
            yield return NameFault(asker, Self.Name, Self.Address.ToString());
        }
    }

    private static string NameFault(JoiningNode asker, string name, string address) =>
        $"mesh.node.name is {asker.Name}; it must be unique, but the healthy node {name} at {address} has the same name.";

    private static string List(IEnumerable<HostPort> seeds) => $"[{string.Join(", ", seeds)}]";
}
