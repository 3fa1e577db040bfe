using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Mesh.Configuration;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Membership;

/// <summary>
/// Joins this node to a cluster, or forms a new one. As a member, it announces the cluster to voters outside it. Decides nothing:
/// see <see cref="BootstrapState"/>, <see cref="JoinPolicy"/> and <see cref="ClusterMergePolicy"/>. <c>/user/mesh/formation</c>.
/// </summary>
internal sealed partial class BootstrapActor : ReceiveActor, IWithTimers
{
    /// <summary>The actor's name below <c>/user/mesh</c>, by which other nodes reach it.</summary>
    public const string Name = "formation";

    private static readonly TimeSpan AskInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Akka needs some replies to join a cluster; another attempt before that restarts the join.</summary>
    private static readonly TimeSpan JoinAgain = TimeSpan.FromSeconds(1);

    private readonly IBootstrapNode _host;
    private readonly NodeContext _node;
    private readonly bool _isSecure;
    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private readonly CoordinatedShutdown _shutdown = CoordinatedShutdown.Get(Context.System);
    private readonly PauseDetector _pauses = new(2 * AskInterval);
    private BootstrapRules _rules;
    private JoiningNode _self;
    private BootstrapState _state;
    private BootstrapDecision? _lastDecision;
    private TimeSpan _joinedAt;
    private bool _isMember; // see IsMember; stays true, since a removed incarnation does not come back
    private bool _isIdConfirmed; // confirmed by the oldest member, or created by this node
    private bool _skipsAnnouncement;
    private int _rounds;

    /// <param name="host">The node that needs a cluster.</param>
    /// <param name="node">Its clock and log.</param>
    /// <param name="self">What it sends about itself in a query; its seeds are those that are configured.</param>
    /// <param name="register">Holds the current voters, which may differ from the seeds.</param>
    /// <param name="options">How long it listens and waits.</param>
    /// <param name="isSecure">Whether its control plane uses TLS.</param>
    public BootstrapActor(
        IBootstrapNode host, NodeContext node, JoiningNode self, VoterRegister register, FormationOptions options, bool isSecure)
    {
        (_host, _node, _self, _register, _isSecure) = (host, node, self, register, isSecure);
        _seeds = self.Seeds;
        _rules = new BootstrapRules(self.Address, self.Seeds, options, node.Safeguards.IsOn(Safeguard.FormWithQuorum));
        _state = new BootstrapState(_rules, Now);
        FollowVoters();

        Receive<Tick>(_ => OnTick());
        Receive<ClusterQuery>(query => OnQuery(query.Asker));
        Receive<ClusterAnnouncement>(announcement => OnClusterStatus(announcement, announcement.Incarnation, announcement.Status));
        Receive<InCluster>(answer => OnClusterStatus(answer, answer.Incarnation, answer.Status));
        Receive<BootstrapMessage>(OnAnswer);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private TimeSpan Now => _node.Clock.Monotonic();

    private ImmutableArray<MeshMember> Members => _host.View.Members;

    protected override void PreStart() => Timers.StartPeriodicTimer("tick", Tick.Instance, TimeSpan.Zero, AskInterval);

    /// <summary>Checked on each use: a member must not do what a node outside a cluster may do.</summary>
    private bool IsMember => _isMember |= _host.View.Self is not null;

    private void OnTick()
    {
        if (_shutdown.ShutdownReason is not null)
        {
            return; // a node that is shutting down does not join
        }

        _rounds++;
        _state = _state.ExcludePause(_pauses.Observe(Now));
        FollowVoters();
        if (IsMember)
        {
            Maintain();
        }
        else
        {
            Array.ForEach([.. Contacts.Where(node => node != _self.Address)], node => Send(node, new ClusterQuery(_self)));
            Decide();
        }
    }

    private void OnQuery(JoiningNode asker)
    {
        Learn(asker.Address);
        FollowVoters();
        var policy = new JoinPolicy(_self, Members, IsMember ? CurrentStatus() : null, _state.VoteAt(Now), _state.IsCommitted, _host.IsSuspect)
        {
            IsFounder = _state.IsFounder,
        };
        var (answer, down) = policy.Answer(asker);
        if (answer is not null)
        {
            Sender.Tell(answer);
        }

        if (!_self.SharesVersionWith(asker))
        {
            _node.ThrottledLog.Of(asker.Name).IncompatibleNodeRefused(asker.ToString());
        }

        if (down is not null)
        {
            _node.Log.NameTaken(asker.ToString(), down.ToString());
            _cluster.Down(down);
        }
    }

    private void OnAnswer(BootstrapMessage answer)
    {
        if (IsMember)
        {
            LearnDatabase(answer);
        }
        else if (Sender.Path.Address.Host is not null)
        {
            Learn(Voters.AddressOf(Sender.Path.Address));
            if (VotersOf(answer) is { } voters)
            {
                _register.Adopt(voters, fenced: []);
                FollowVoters();
            }

            _state = _state.Receive(Voters.AddressOf(Sender.Path.Address), answer, Now);
            Decide();
        }
    }

    private void OnClusterStatus(BootstrapMessage message, int incarnation, ClusterStatus other)
    {
        if (!IsMember)
        {
            OnAnswer(message);
            return;
        }

        if (_shutdown.ShutdownReason is not null)
        {
            return;
        }

        LearnDatabase(message);
        var from = Sender.Path.Address;
        if (Members.Any(member => member.Address == from && member.Incarnation == incarnation))
        {
            LearnId(from, other.Id);
        }
        else if (_isIdConfirmed || Oldest() is null)
        {
            ResolveSplit(message, other);
        }
    }

    private void Decide()
    {
        if (_shutdown.ShutdownReason is not null || IsMember)
        {
            return;
        }

        _state = _state.ExcludePause(_pauses.Observe(Now)).WithLastDialledAt(_host.LastDialledAt).WithVote(Now);
        var decision = _state.Judge(Now);
        switch (decision)
        {
            case BootstrapDecision.Joins joins when decision != _lastDecision || Now - _joinedAt >= JoinAgain:
                Enter(joins.Cluster, joins.Member);
                break;
            case BootstrapDecision.Forms when _lastDecision is not BootstrapDecision.Forms:
                _isIdConfirmed = true;
                Enter(ClusterId.New(), _self.Address);
                break;
            case BootstrapDecision.Waits waits when decision != _lastDecision:
                _node.Log.InNoCluster(waits.Why);
                _host.WaitsFor = waits.Why;
                _state = _state.Withdraw();
                break;
            case BootstrapDecision.IsRefused refused:
                _host.End(ExitCode.BadConfiguration, string.Join(' ', refused.Reasons));
                break;
            case BootstrapDecision.GivesUp gives:
                _host.End(ExitCode.Removed, gives.Why);
                break;
        }

        _lastDecision = decision;
    }

    private void Enter(ClusterId cluster, HostPort member)
    {
        if (_host.ClusterId != cluster && member == _self.Address)
        {
            _node.Log.ClusterFormed(cluster, member);
        }
        else if (_host.ClusterId != cluster)
        {
            _node.Log.ClusterJoined(cluster, member);
        }

        _state = _state.Commit(cluster, Now, forms: member == _self.Address);
        _joinedAt = Now;
        _host.Enter(cluster);
        _cluster.Join(Address.Parse(ControlPlaneAddress.Of(_cluster.System.Name, member, _isSecure)));
    }

    /// <summary>Runs each half second while this node is a member.</summary>
    private void Maintain()
    {
        if (_host.View.Self is { Status: MemberStatus.Joining or MemberStatus.WeaklyUp or MemberStatus.Up } self)
        {
            EndIfNotWanted(self);
        }

        if (!_isIdConfirmed && Oldest() is { } oldest)
        {
            if (oldest == _cluster.SelfAddress)
            {
                _isIdConfirmed = true;
            }
            else
            {
                Send(Voters.AddressOf(oldest), new ClusterQuery(_self));
            }
        }

        _skipsAnnouncement = !_skipsAnnouncement;
        if (!_skipsAnnouncement)
        {
            return;
        }

        var announcement = new ClusterAnnouncement(_self.Incarnation, CurrentStatus()) { Voters = _self.ChangedVoters };
        foreach (var voter in _rules.Voters.Where(voter => voter != _self.Address && !IsHealthyMember(voter)))
        {
            Send(voter, announcement);
        }
    }

    private void EndIfNotWanted(MeshMember self)
    {
        _state = _state.Commit(_host.ClusterId ?? default, Now); // it may have been joined to the cluster by other means
        AskForDatabase(self);
        if (self.Status != MemberStatus.Up && _state.Overdue(Now) is BootstrapDecision.GivesUp overdue)
        {
            _host.End(ExitCode.Removed, overdue.Why);
        }
        else if (DuplicateNamePolicy.HolderOf(self, Members) is { } holder)
        {
            _host.End(ExitCode.BadConfiguration, DuplicateNamePolicy.Describe(holder));
        }
    }

    private void ResolveSplit(BootstrapMessage message, ClusterStatus other)
    {
        if (ClusterMergePolicy.Judge(CurrentStatus(), other) is { } why)
        {
            _host.End(ExitCode.Removed, why);
        }
        else if (message is ClusterAnnouncement && other.Id != _host.ClusterId)
        {
            // The other side must end, and learns it from this reply.
            Sender.Tell(new InCluster(_self.Incarnation, CurrentStatus()) { Voters = _self.ChangedVoters });
        }
    }

    private ClusterStatus CurrentStatus()
    {
        var reachableVoters = _rules.Voters.Count(voter => voter == _self.Address || Members.Any(member =>
            Voters.AddressOf(member.Address) == voter && member.Reachable && IsJoiningOrUp(member) && !_host.IsSuspect(member)));
        var isForming = !Members.Any(member => member.Status is MemberStatus.Up or MemberStatus.Leaving or MemberStatus.Exiting);
        return new ClusterStatus(_host.ClusterId ?? default, reachableVoters >= _rules.Majority, reachableVoters, isForming);
    }

    private Address? Oldest()
    {
        var up = _cluster.State.Members.Where(member => member.Status == MemberStatus.Up).ToArray();
        return Array.Find(up, one => Array.TrueForAll(up, other => one == other || one.IsOlderThan(other)))?.Address;
    }

    private bool IsHealthyMember(HostPort voter) => Members.Any(member =>
        Voters.AddressOf(member.Address) == voter && member.Reachable && IsJoiningOrUp(member) && !_host.IsSuspect(member));

    private static bool IsJoiningOrUp(MeshMember member) =>
        member.Status is MemberStatus.Joining or MemberStatus.WeaklyUp or MemberStatus.Up;

    private sealed class Tick : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static Tick Instance { get; } = new();
    }
}
