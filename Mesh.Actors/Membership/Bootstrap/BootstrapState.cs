using System.Collections.Immutable;
using Mesh.Configuration;
using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>
/// What a node without a cluster has received from others, and the decisions that follow. Immutable: methods
/// return the next state. Times are monotonic.
/// </summary>
/// <remarks>
/// Two voters can see different majorities at the same time. So each voter votes for one node at a time, and keeps its vote for
/// longer than that node may count on it: of two majorities, one lacks a vote. If a frozen node still causes two clusters,
/// neither has a member Up before a majority has joined it, and <see cref="ClusterMergePolicy"/> ends one.
/// </remarks>
internal sealed record BootstrapState
{
    /// <summary>How long a reply counts: some rounds of queries may be lost.</summary>
    public static readonly TimeSpan Fresh = TimeSpan.FromSeconds(2);

    /// <summary>How long a majority waits for voters that do not reply: one that comes first in the order may still reply.</summary>
    public static readonly TimeSpan Settle = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long a vote lasts: until the reply that reported it has expired, and as long again for that reply to arrive.
    /// </summary>
    public static readonly TimeSpan VoteFor = 2 * Fresh;

    /// <summary>The most nodes whose messages are kept. Beyond that, only those of voters are: others add nothing.</summary>
    private const int MaxSenders = 64;

    /// <summary>How long a node waits for a cluster that it has asked to join, before it helps to form another cluster.</summary>
    private static readonly TimeSpan MaxAdmissionWait = TimeSpan.FromSeconds(10);

    private readonly TimeSpan _began;

    public BootstrapState(BootstrapRules rules, TimeSpan began)
    {
        Rules = rules;
        _began = began;
    }

    /// <summary>The voters, and the node's settings.</summary>
    public BootstrapRules Rules { get; init; }

    /// <summary>The last message of each node; <c>Since</c> is the first of an unbroken series of its type.</summary>
    private ImmutableDictionary<HostPort, (BootstrapMessage Message, TimeSpan At, TimeSpan Since)> LastMessages { get; init; } =
        ImmutableDictionary<HostPort, (BootstrapMessage, TimeSpan, TimeSpan)>.Empty;

    /// <summary>The node that this one votes for to form a cluster, and until when.</summary>
    private (HostPort For, TimeSpan Until)? Vote { get; init; }

    /// <summary>The cluster that this node last joined or formed, and when that started; null for none.</summary>
    private (ClusterId Cluster, TimeSpan Since, bool IsFormed)? Attempt { get; init; }

    /// <summary>When a member of a cluster last dialled this node as one of its members; null for never.</summary>
    private TimeSpan? LastDialledAt { get; init; }

    /// <summary>Whether this node is joining or forming a cluster, so that no other node may count on it.</summary>
    public bool IsCommitted { get; private init; }

    /// <summary>Whether this node has begun to form a cluster. Akka cannot undo that, so later replies do not change the decision.</summary>
    public bool IsFounder => Attempt is { IsFormed: true };

    /// <summary>Applies a reply or an announcement.</summary>
    public BootstrapState Receive(HostPort from, BootstrapMessage message, TimeSpan now)
    {
        if (LastMessages.Count >= MaxSenders && !LastMessages.ContainsKey(from) && !Rules.Voters.Contains(from))
        {
            return this;
        }

        var since = LastMessages.TryGetValue(from, out var last) && last.Message.GetType() == message.GetType() && now - last.At <= Fresh
            ? last.Since
            : now;
        return (this with { LastMessages = LastMessages.SetItem(from, (message, now, since)) }).WithVote(now);
    }

    /// <summary>Sets when a member of a cluster last dialled this node as one of its members; null for never.</summary>
    public BootstrapState WithLastDialledAt(TimeSpan? at) => this with { LastDialledAt = at };

    /// <summary>Casts this node's vote, if it is free: for the first of a majority of voters that could form a cluster.</summary>
    public BootstrapState WithVote(TimeSpan now)
    {
        var candidates = Candidates(FreshAt(now));
        return VoteAt(now) is not null || !Rules.IsVoter || AwaitsAdmission(now) || candidates.Length < Rules.Majority
            ? this
            : this with { Vote = (candidates[0].Voter, now + VoteFor) };
    }

    /// <summary>Returns the node that this one votes for; null for none.</summary>
    public HostPort? VoteAt(TimeSpan now) => Vote is { } vote && now < vote.Until ? vote.For : null;

    /// <summary>Records that this node is joining or forming a cluster. For the same cluster, the first time counts.</summary>
    public BootstrapState Commit(ClusterId cluster, TimeSpan now, bool forms = false) => this with
    {
        IsCommitted = true,
        Attempt = Attempt is { } attempt && attempt.Cluster == cluster ? attempt : (cluster, now, forms),
    };

    /// <summary>Records that the cluster has stopped replying. Akka keeps trying to join it, so its time limit still runs.</summary>
    public BootstrapState Withdraw() => this with { IsCommitted = false };

    /// <summary>Excludes a pause of this node from the time that it may take to become Up.</summary>
    public BootstrapState ExcludePause(TimeSpan pause) =>
        Attempt is { } attempt && pause > TimeSpan.Zero ? this with { Attempt = attempt with { Since = attempt.Since + pause } } : this;

    /// <summary>Returns what to do next.</summary>
    public BootstrapDecision Judge(TimeSpan now)
    {
        var fresh = FreshAt(now);
        var messages = fresh.ToImmutableSortedDictionary(
            last => last.Key, last => last.Value.Message, Comparer<HostPort>.Create(InOrder));
        return Overdue(now)
            ?? Refusal(messages)
            ?? (IsFounder ? new BootstrapDecision.Forms() : null)
            ?? (messages.Values.OfType<Wait>().FirstOrDefault() is { } wait ? new BootstrapDecision.Waits(wait.Reason) : null)
            ?? Joining(messages)
            ?? Forming(fresh, now);
    }

    /// <summary>
    /// Returns the decision to give up if this node has been joining or forming a cluster for too
    /// long. A member checks this until it is Up.
    /// </summary>
    public BootstrapDecision? Overdue(TimeSpan now) =>
        Attempt is { } attempt && now - attempt.Since >= Rules.Options.GiveUpAfter
            ? BootstrapDecision.GivesUp.After(Rules.Options.GiveUpAfter)
            : null;

    /// <summary>
    /// A refusal by a cluster is final. Refusals by nodes without a cluster are final only if too few voters are left to form
    /// one: otherwise a single node that differs would end all others.
    /// </summary>
    private BootstrapDecision.IsRefused? Refusal(ImmutableSortedDictionary<HostPort, BootstrapMessage> messages)
    {
        var refusals = messages.Where(message => message.Value is Refused).ToArray();
        var voters = refusals.Count(refusal => Rules.Voters.Contains(refusal.Key));
        return refusals.Any(refusal => ((Refused)refusal.Value).ByMember) || Rules.Voters.Length - voters < Rules.Majority
            ? new BootstrapDecision.IsRefused([.. refusals.SelectMany(refusal => ((Refused)refusal.Value).Reasons).Distinct()])
            : null;
    }

    /// <summary>Returns a cluster with a quorum, or else one that gets a quorum with this node.</summary>
    private BootstrapDecision.Joins? Joining(ImmutableSortedDictionary<HostPort, BootstrapMessage> messages)
    {
        var own = Rules.IsVoter ? 1 : 0;
        var best = messages
            .Select(message => (Member: message.Key, Status: StatusOf(message.Value)))
            .Where(offer => offer.Status is { } status
                && (status.HasQuorum || status.IsForming || status.ReachableVoters + own >= Rules.Majority))
            .OrderByDescending(offer => offer.Status!.HasQuorum)
            .ThenByDescending(offer => offer.Status!.ReachableVoters)
            .ThenBy(offer => offer.Status!.Id.Value)
            .FirstOrDefault();
        return best.Status is { } chosen ? new BootstrapDecision.Joins(best.Member, chosen.Id) : null;
    }

    private BootstrapDecision Forming(
        ImmutableDictionary<HostPort, (BootstrapMessage Message, TimeSpan At, TimeSpan Since)> fresh, TimeSpan now)
    {
        if (!Rules.IsVoter)
        {
            return new BootstrapDecision.Waits("no seed node has reported a cluster yet, and only seed nodes can form one");
        }

        if (!Rules.Guarded && fresh.IsEmpty && (Rules.IsSole || now - _began >= Settle / 2))
        {
            return new BootstrapDecision.Forms();
        }

        if (Rules.IsSole)
        {
            return FormingAlone(now);
        }

        if (Attempt is { } attempt && AwaitsAdmission(now))
        {
            return WaitForAdmission(attempt.Cluster);
        }

        var candidates = Candidates(fresh);
        if (candidates.Length < Rules.Majority)
        {
            return new BootstrapDecision.Waits(
                $"{candidates.Length} of {Rules.Voters.Length} voters are available, and {Rules.Majority} are needed to form a cluster. "
                + $"Missing: {string.Join(", ", Rules.Voters.Except(candidates.Select(one => one.Voter)))}");
        }

        var votes = candidates.Count(one => one.Voter == Rules.Self
            ? VoteAt(now) == Rules.Self
            : fresh[one.Voter].Message is InNone answer && answer.Vote == Rules.Self);
        if (votes < Rules.Majority)
        {
            return new BootstrapDecision.Waits(VoteAt(now) is { } other && other != Rules.Self
                ? $"this node has voted for {other} to form the cluster"
                : "a majority of the voters is available, but has not yet agreed which voter forms the cluster");
        }

        var majoritySince = candidates.Select(one => one.Since).Order().ElementAt(Rules.Majority - 1);
        var allAnswered = Rules.Voters.All(voter => voter == Rules.Self || fresh.ContainsKey(voter));
        return allAnswered || now - majoritySince >= Settle
            ? new BootstrapDecision.Forms()
            : new BootstrapDecision.Waits("a majority of the voters is available, and waits briefly for the remaining voters");
    }

    /// <summary>
    /// The only seed has no other to ask: former members of its cluster announce themselves, and dial it on the data plane.
    /// </summary>
    private BootstrapDecision FormingAlone(TimeSpan now)
    {
        var wait = Rules.Options.SoleSeedWait;
        return Attempt is { IsFormed: false } attempt
                ? WaitForAdmission(attempt.Cluster)
            : now - LastDialledAt < wait
                ? new BootstrapDecision.Waits(
                    "members of an existing cluster are trying to connect to this node, and are expected to announce their cluster")
            : Rules.Options.Alone || now - _began >= wait
                ? new BootstrapDecision.Forms()
            : new BootstrapDecision.Waits("this node is the only seed, and waits to hear from a previous cluster before it forms a new one "
                + "(mesh.formation.sole-seed-wait)");
    }

    /// <summary>A silent founder may only be slow. The wait leaves half of the node's time for a new cluster, in case the founder has died.</summary>
    private bool AwaitsAdmission(TimeSpan now) =>
        Attempt is { IsFormed: false } attempt && now - attempt.Since < MaxAdmissionWait && now - attempt.Since < Rules.Options.GiveUpAfter / 2;

    private static BootstrapDecision.Waits WaitForAdmission(ClusterId cluster) =>
        new($"cluster {cluster} has stopped responding, but may still admit this node");

    private ImmutableDictionary<HostPort, (BootstrapMessage Message, TimeSpan At, TimeSpan Since)> FreshAt(TimeSpan now) =>
        LastMessages.Where(last => now - last.Value.At <= Fresh).ToImmutableDictionary();

    /// <summary>Returns the voters that could form a cluster together, in order, each with the time since when.</summary>
    private (HostPort Voter, TimeSpan Since)[] Candidates(
        ImmutableDictionary<HostPort, (BootstrapMessage Message, TimeSpan At, TimeSpan Since)> fresh) =>
    [
        .. Rules.Voters
            .Where(voter => voter == Rules.Self || (fresh.TryGetValue(voter, out var last) && IsCandidate(last.Message)))
            .Select(voter => (voter, voter == Rules.Self ? _began : fresh[voter].Since)),
    ];

    private bool IsCandidate(BootstrapMessage message) => message is InNone none && none.Seeds.SequenceEqual(Rules.Voters);

    private static ClusterStatus? StatusOf(BootstrapMessage message) => message switch
    {
        InCluster answer => answer.Status,
        ClusterAnnouncement announcement => announcement.Status,
        _ => null,
    };

    /// <summary>Any fixed order will do: the same facts must give the same decision.</summary>
    private static int InOrder(HostPort one, HostPort other) =>
        HostName.Comparer.Compare(one.Host, other.Host) is var byHost and not 0 ? byHost : one.Port.CompareTo(other.Port);
}
