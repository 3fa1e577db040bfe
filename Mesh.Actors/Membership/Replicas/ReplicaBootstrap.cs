using Akka.Cluster;
using Mesh.Configuration;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Membership;

/// <summary>
/// Brings a node in replica mode into the largest cluster, and restarts the node when it is on a smaller side or in a smaller cluster.
/// As a member, it admits other nodes, and marks dead members as Down. Not thread-safe: <see cref="ReplicaBootstrapActor"/> calls it.
/// </summary>
/// <param name="host">The node.</param>
/// <param name="control">Sends messages, and changes the membership.</param>
/// <param name="directory">The node table.</param>
/// <param name="node">The node's clock and log.</param>
/// <param name="self">What the node sends about itself in a query.</param>
/// <param name="giveUpAfter">See <see cref="FormationOptions.GiveUpAfter"/>.</param>
internal sealed class ReplicaBootstrap(
    IBootstrapNode host, IClusterControl control, NodeDirectory directory, NodeContext node, JoiningNode self, TimeSpan giveUpAfter)
{
    /// <summary>How many times longer a joining node waits while full members answer it.</summary>
    private const int SlowClusterFactor = 3;

    /// <summary>How often <see cref="Tick"/> must be called.</summary>
    public static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>How long a node must be on a smaller side, or in a smaller cluster, before it acts. Rows lag behind by a second or two.</summary>
    public static readonly TimeSpan OutnumberedFor = TimeSpan.FromSeconds(5);

    /// <summary>How long a smaller side waits while the other nodes are still members. <see cref="RemovalDelay"/> has the reason.</summary>
    private static readonly TimeSpan PartitionedFor = TimeSpan.FromSeconds(35);

    private static readonly TimeSpan AskInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The time between join attempts. Akka needs several replies to join a cluster, and an earlier retry would restart the join.
    /// </summary>
    private static readonly TimeSpan JoinInterval = TimeSpan.FromSeconds(1);

    private readonly PauseDetector _pauses = new(TimeSpan.FromSeconds(1));
    private readonly JoinConfirmation _confirmation = new(control.HasSeenGossip, host.IsSuspect);
    private readonly DeadMembers? _deadMembers =
        control.StableAfter is { } stableAfter && node.Safeguards.IsOn(Safeguard.RemoveDeadMembers) ? new(stableAfter, host.IsSuspect) : null;

    private ReplicaFormation _formation = new(node.Safeguards);
    private BootstrapDecision? _lastDecision;
    private bool _isMember; // stays true, because a removed incarnation cannot come back

    // Monotonic times.
    private TimeSpan? _askedAt;
    private TimeSpan? _joinSentAt;
    private TimeSpan? _joiningSince;
    private TimeSpan? _awaitsMembersSince;
    private TimeSpan? _unconfirmedSince;
    private TimeSpan? _onSmallerSideSince;
    private TimeSpan? _inSmallerClusterSince;

    private TimeSpan Now => node.Clock.Monotonic();

    private bool IsMember => _isMember |= host.View.Self is not null;

    /// <summary>Sends the queries that are due, and acts on the node table and the answers.</summary>
    public void Tick()
    {
        if (control.IsLeaving)
        {
            return;
        }

        var pause = _pauses.Observe(Now);
        _joiningSince += pause;
        _awaitsMembersSince += pause;
        _unconfirmedSince += pause;
        if (host.View.Self?.Status == MemberStatus.Up)
        {
            _joiningSince = null;
            _awaitsMembersSince = null;
        }
        else if (_joiningSince is not null && host.View.Members.Any(member => member is { Reachable: true, Status: MemberStatus.Up }))
        {
            _joiningSince = Now; // the cluster is slow, or must first remove a member, and a restart would only add to its work
            _awaitsMembersSince = directory.Settled is null ? null : _awaitsMembersSince ?? Now; // a removal needs the node table
        }

        if (Now - _joiningSince >= giveUpAfter)
        {
            host.End(ExitCode.Removed, BootstrapDecision.GivesUp.After(giveUpAfter).Why);
        }
        else if (Now - _awaitsMembersSince >= SlowClusterFactor * giveUpAfter)
        {
            // Members answer the heartbeats of a node that they do not know, but ignore its gossip.
            host.End(
                ExitCode.Removed,
                $"this node did not become a full member (Up) within {Quantity.Show(SlowClusterFactor * giveUpAfter)} "
                + $"({SlowClusterFactor} times mesh.formation.give-up-after), although members answer. The member that admitted this node "
                + "may have stopped before it told the others. Restart this node.");
        }
        else if (IsMember)
        {
            CheckName();
            CheckJoin();
            CheckSide();
            CheckCluster();
            DownDeadMembers();
        }
        else
        {
            FindCluster();
        }
    }

    /// <summary>Completes when the node table has been read for the first time. A tick can then form a cluster.</summary>
    public Task WaitForFirstListingAsync() => directory.FirstListing;

    /// <summary>Handles a message from the node at an address.</summary>
    public void Receive(HostPort from, BootstrapMessage message)
    {
        if (!directory.TrustsAddress(from))
        {
            return; // for example, a node that runs on a copy of the database, and has a certificate of the same authority
        }

        if (message is ClusterQuery query)
        {
            Answer(from, query.Asker);
        }
        else if (!IsMember)
        {
            _formation = _formation.Receive(from, message, Now);
        }
        else if (message is InCluster offer && Now - _inSmallerClusterSince >= OutnumberedFor && offer.Status.Id.ToString() == FindLargerCluster()?.Key)
        {
            control.Leave(
                ExitCode.Removed,
                $"two separate clusters use the database. This node is in cluster {host.ClusterId}, and can reach the larger cluster "
                + $"{offer.Status.Id}. Restart this node, so that it joins the larger cluster.");
        }
    }

    private void Answer(HostPort from, JoiningNode asker)
    {
        var view = host.View;
        var status = IsMember ? new ClusterStatus(host.ClusterId ?? default, HasQuorum: true, ReachableVoters: 0) : null;
        var isJoining = _lastDecision is BootstrapDecision.Joins or BootstrapDecision.Forms;
        var (answer, down) = new JoinPolicy(self, view.Members, status, Vote: null, isJoining, host.IsSuspect) { HasSeeds = false }.Answer(asker);
        if (answer is InCluster && FindReasonToWait(view, asker) is { } obstacle)
        {
            answer = new Wait(obstacle);
        }

        if (answer is not null)
        {
            control.Send(from, answer);
        }

        if (down is not null)
        {
            node.Log.NameTaken(asker.ToString(), down.ToString());
            control.Down(down);
        }
    }

    private string? FindReasonToWait(MeshView view, JoiningNode asker)
    {
        if (node.Safeguards.IsOn(Safeguard.AdmitOnlyWhenStable) && ReplicaAdmission.FindObstacle(view, control.IsLeaving, asker.Address) is { } obstacle)
        {
            return obstacle;
        }

        var mustWait = directory.Latest is { } listing && !ReplicaAdmission.HasTurn(view, listing, asker);
        return mustWait && node.Safeguards.IsOn(Safeguard.PaceJoins) ? ReplicaAdmission.NotYourTurn : null;
    }

    private void DownDeadMembers()
    {
        if (_deadMembers is null)
        {
            return;
        }

        foreach (var member in _deadMembers.Find(host.View, directory.Current, Now))
        {
            node.Log.DeadMemberDowned(member.Name, _deadMembers.Limit.TotalSeconds);
            control.Down(member.Address);
        }
    }

    private void FindCluster()
    {
        if (_lastDecision is BootstrapDecision.Forms)
        {
            return; // Akka cannot join another cluster after it has begun to form one
        }

        var listing = directory.Current;
        if (ReplicaFormation.MayAsk(listing))
        {
            AskIfDue(_formation.ChooseContacts(listing!, Now));
        }

        _formation = _formation.Observe(listing, directory.Error, Now);
        var decision = _formation.Decide(listing, directory.Error, Now);
        switch (decision)
        {
            case BootstrapDecision.Joins joins when !(Now - _joinSentAt < JoinInterval):
                Enter(joins.Cluster, joins.Member);
                break;
            case BootstrapDecision.Forms:
                Enter(ClusterId.New(), self.Address);
                break;
            case BootstrapDecision.Waits waits when decision != _lastDecision:
                node.Log.ReplicaWaitsForCluster(waits.Why);
                host.WaitsFor = waits.Why;
                _joiningSince = null; // the cluster that admitted this node has stopped answering
                break;
            case BootstrapDecision.IsRefused refused:
                host.End(ExitCode.BadConfiguration, string.Join(' ', refused.Reasons));
                break;
        }

        _lastDecision = decision;
    }

    private void Enter(ClusterId cluster, HostPort member)
    {
        if (member == self.Address)
        {
            node.Log.ClusterFormed(cluster, member);
        }
        else if (host.ClusterId != cluster)
        {
            node.Log.ClusterJoined(cluster, member);
        }

        _joiningSince ??= Now;
        _joinSentAt = Now;
        host.Enter(cluster);
        control.Join(member);
    }

    private void CheckName()
    {
        if (host.View is { Self: { } member } view && DuplicateNamePolicy.HolderOf(member, view.Members) is { } holder)
        {
            host.End(ExitCode.BadConfiguration, DuplicateNamePolicy.Describe(holder));
        }
    }

    /// <summary>Exits if this node is a full member that other members do not know. Without the node table, a restart could not help.</summary>
    private void CheckJoin()
    {
        var unaware = _confirmation.FindUnawareMember(host.View);
        _unconfirmedSince = unaware is null || directory.Settled is null ? null : _unconfirmedSince ?? Now;
        if (Now - _unconfirmedSince >= SlowClusterFactor * giveUpAfter)
        {
            host.End(
                ExitCode.Removed,
                $"the member {unaware!.Name} has not learned of this node's join within {Quantity.Show(SlowClusterFactor * giveUpAfter)} "
                + $"({SlowClusterFactor} times mesh.formation.give-up-after). The member that admitted this node has stopped before it told "
                + "the others. Restart this node.");
        }
    }

    /// <summary>
    /// Exits if this node stays on a smaller side. Akka's resolver ends most partitions, but this check also ends a partition after which
    /// both sides have removed each other.
    /// </summary>
    private void CheckSide()
    {
        // If two other members cannot reach each other, the cluster reports both as unreachable, although both answer this node.
        var view = host.View;
        var here = Sides.GetReachable(view).Concat(view.Members.Where(member => !member.Reachable && !host.IsSuspect(member)));
        var isOnSmallerSide = directory.Settled is { HasOneSide: false } listing && !Sides.IsOnLargestSide(listing, [.. here]);
        _onSmallerSideSince = isOnSmallerSide ? _onSmallerSideSince ?? Now : null;
        var mayHeal = view.Members.Any(member => member is { Reachable: false, Status: not MemberStatus.Down })
            && node.Safeguards.IsOn(Safeguard.WaitForRunningMembers);
        var delay = mayHeal ? PartitionedFor : OutnumberedFor;
        if (Now - _onSmallerSideSince >= delay && node.Safeguards.IsOn(Safeguard.KeepLargestSide))
        {
            host.End(
                ExitCode.Removed,
                "a network partition has separated this node from the larger part of its cluster. Check that the nodes can reach each other "
                + "on mesh.node.port and mesh.node.data-port, and restart this node.");
        }
    }

    /// <summary>
    /// Queries a larger cluster, because Akka cannot merge clusters. Without an answer the node stays, because a restart would only form
    /// another cluster.
    /// </summary>
    private void CheckCluster()
    {
        var larger = FindLargerCluster();
        _inSmallerClusterSince = larger is null ? null : _inSmallerClusterSince ?? Now;
        if (Now - _inSmallerClusterSince >= OutnumberedFor && node.Safeguards.IsOn(Safeguard.MergeClusters))
        {
            AskIfDue(larger!);
        }
    }

    private IGrouping<string, NodeRow>? FindLargerCluster() =>
        directory.Settled is { HasOneSide: false, Self.Cluster: { } own } listing
        && Sides.GetClusters(listing).FirstOrDefault() is { } largest && largest.Key != own
            ? largest
            : null;

    private void AskIfDue(IEnumerable<NodeRow> rows)
    {
        if (Now - _askedAt < AskInterval)
        {
            return;
        }

        _askedAt = Now;
        foreach (var address in rows.Select(NodeRows.ParseAddress).OfType<HostPort>().Distinct().Where(address => address != self.Address))
        {
            control.Send(address, new ClusterQuery(self));
        }
    }
}
