using System.Collections.Immutable;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Administration;

/// <summary>
/// Builds snapshots from the reports of all nodes and the state of this one. Sends no queries itself. Not thread-safe.
/// </summary>
internal sealed class ClusterSnapshotBuilder
{
    // Limits the samples of all nodes together to a few megabytes, however many nodes there are.
    private const int MaxSamplesOfAll = 9_000;
    private const int MinSamples = 10;

    private static readonly Dictionary<string, NodeEventKind> Kinds =
        Enum.GetValues<NodeEventKind>().ToDictionary(kind => EnumNames.Of(kind));

    private readonly Dictionary<string, NodeReport> _reports = new(StringComparer.Ordinal);
    private readonly TrafficTimeline _traffic = new();
    private readonly NodeEventTable _events = new();
    private readonly PhiHistory _phis = new();
    private long _number;

    /// <summary>Creates the next query to a node.</summary>
    public HistoryQuery CreateQuery(string node, int nodes, TimeSpan now)
    {
        if (!_reports.TryGetValue(node, out var report))
        {
            _reports[node] = report = new();
        }

        return report.CreateQuery(now, Math.Clamp(MaxSamplesOfAll / Math.Max(1, nodes), MinSamples, NodeHistory.MaxSamples));
    }

    /// <summary>Adds the answer of a node.</summary>
    /// <param name="node">Its name.</param>
    /// <param name="reply">The answer; null when the node reported that it can't answer.</param>
    /// <param name="now">The current time on the monotonic clock.</param>
    /// <param name="wall">The current time on the wall clock.</param>
    public void AddAnswer(string node, HistoryAnswer? reply, TimeSpan now, DateTimeOffset wall)
    {
        if (!_reports.TryGetValue(node, out var report))
        {
            return; // it was removed meanwhile
        }

        report.MarkAnswered(now);
        if (reply is null)
        {
            return;
        }

        report.Update(reply, now);
        foreach (var sample in reply.Samples)
        {
            _traffic.Add(sample, report.ToLocalTime(sample.At, now), now);
        }

        foreach (var reported in reply.Happenings)
        {
            if (Kinds.TryGetValue(reported.Kind, out var kind)) // newer versions may send other kinds
            {
                var at = wall - (now - report.ToLocalTime(reported.At, now));
                _events.Add(node, at, new(kind, reported.Subject, reported.Text, reported.Occurrence));
            }
        }
    }

    /// <summary>Builds the snapshot of this moment.</summary>
    public ClusterSnapshot Build(SnapshotFacts facts)
    {
        var members = CurrentPeers.OnePerName(facts.View.Members);
        var departed = facts.Departed.List(members, facts.Now);
        Forget(members, facts.Node);
        var answers = LatestAnswers(facts.Now);
        var suspicions = new SuspicionReports(facts, answers);
        var missing = VoterMajority.Missing(facts);
        var phis = _phis.Update(members.Select(member => (member.Name, suspicions.PhiOf(member.Name))), facts.Now);
        var peers = PeersByName(facts.Peers);
        IEnumerable<NodeSnapshot> nodes =
        [
            .. members.Select(member => NodeOf(member)),
            .. departed.Select(one => Gone(one.Member, facts.Now - one.At)),
        ];
        return new(
            ++_number,
            facts.Wall,
            facts.Node,
            facts.ClusterId,
            facts.Readiness.IsReady,
            facts.Readiness.Faults,
            [.. nodes.OrderBy(node => node.Name, StringComparer.Ordinal)],
            Services(facts),
            missing is null ? facts.Alarms : [.. facts.Alarms, VoterMajority.AlarmOf(facts, missing)],
            _traffic.Points(facts.Now, facts.Wall),
            _events.All())
        {
            Start = facts.Start,
            IsReplicaMode = facts.View.Self is { IsReplica: true },
            Topics = facts.Topics,
            Obstacles = facts.Obstacles,
        };

        NodeSnapshot NodeOf(MeshMember member)
        {
            var name = member.Name;
            var self = SelfOf(name);
            var peer = peers.GetValueOrDefault(name);
            var silent = _reports.TryGetValue(name, out var report) ? report.SilentFor(facts.Now) : TimeSpan.Zero;
            var accusers = suspicions.WithObjections(name, SelfOf, missing is null ? null : facts.Node, silent > TimeSpan.Zero);
            var doubt = self?.Doubt ?? peer?.Doubt ?? 1;
            var (state, why) = NodeConditionPolicy.Judge(new(
                member, accusers, self, doubt, self?.Draining == true || peer?.IsDraining == true, silent,
                name == facts.Node ? missing : null));
            return new(
                name,
                member.Address.ToString(),
                EnumNames.Of(member.Status),
                state,
                why,
                member.Voter,
                member.Weight,
                member.AppVersion,
                doubt,
                [.. accusers.Select(accuser => new SuspicionReport(accuser.By, accuser.Phi, accuser.Cause))],
                suspicions.PhiOf(name),
                phis.GetValueOrDefault(name, []),
                report?.LoadAt(facts.Now) is { } load ? NodeLoads.Of(load) : null,
                silent);
        }

        SelfReport? SelfOf(string node) => node == facts.Node ? facts.Self : answers.TryGetValue(node, out var answer)
            ? new(answer.Doubt, TimeSpan.FromMilliseconds(Math.Clamp(answer.StarvedMs, 0, 1e9)), answer.Draining, new(answer.Lease.Holds, answer.Lease.Answering, answer.Lease.Voters))
            : null;
    }

    private static NodeSnapshot Gone(MeshMember member, TimeSpan ago) => new(
        member.Name, member.Address.ToString(), "removed", NodeCondition.Removed, DepartedMembers.TextOf(member, ago),
        member.Voter, member.Weight, member.AppVersion, 1, [], null, [], null, TimeSpan.Zero)
    {
        HasLeft = DepartedMembers.IsLeaving(member),
    };

    private ImmutableArray<ServiceSnapshot> Services(SnapshotFacts facts)
    {
        var run = new Dictionary<string, double>(StringComparer.Ordinal);
        foreach (var sample in _reports.Values.Select(report => report.LoadAt(facts.Now)).OfType<Sample>())
        {
            foreach (var came in sample.Came)
            {
                run[came.Service] = run.GetValueOrDefault(came.Service) + (came.Count / Math.Max(0.001, sample.Seconds));
            }
        }

        return [.. facts.Services.Select(service => service with { Run = run.GetValueOrDefault(service.Name) })];
    }

    private Dictionary<string, HistoryAnswer> LatestAnswers(TimeSpan now)
    {
        var answers = new Dictionary<string, HistoryAnswer>(StringComparer.Ordinal);
        foreach (var (node, report) in _reports)
        {
            if (report.AnswerAt(now) is { } answer)
            {
                answers[node] = answer;
            }
        }

        return answers;
    }

    private static Dictionary<string, PeerState> PeersByName(ImmutableArray<PeerState> peers)
    {
        var byName = new Dictionary<string, PeerState>(StringComparer.Ordinal);
        foreach (var peer in peers)
        {
            byName[peer.Node] = peer; // two incarnations of one name may both be members for a while
        }

        return byName;
    }

    private void Forget(ImmutableArray<MeshMember> members, string self)
    {
        var names = members.Select(member => member.Name).Append(self).ToHashSet(StringComparer.Ordinal);
        foreach (var gone in _reports.Keys.Where(name => !names.Contains(name)).ToArray())
        {
            _reports.Remove(gone);
        }
    }
}
