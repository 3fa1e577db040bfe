using System.Collections.Immutable;
using Mesh.Faults.Attacks;
using Mesh.Faults.Processes;
using Mesh.Faults.Records;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>Attacks each port of the first node in turn, and checks that the cluster keeps working meanwhile.</summary>
internal sealed class AttackRun(ScenarioContext context, Cluster cluster, ClusterCertificates certificates, Attack attack)
{
    private const double BackWithin = 90;
    private const double JoinsWithin = 20;
    private const double OperatorWithin = 10;
    private const double LinesPerSecond = 10;
    private const double WarmUpSeconds = 3;
    private const int Reserve = 4; // the node that joins meanwhile

    private static readonly TimeSpan Remembered = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(500);

    private readonly double _seconds = context.For?.TotalSeconds ?? context.FullOrShort(30, 6);
    private readonly List<(string Port, Span Span)> _spans = [];
    private ImmutableArray<Target> _targets = [];

    private IEnumerable<FaultyNode> Members => cluster.Nodes.Take(Reserve - 1);

    /// <summary>Records a valid session at each port.</summary>
    internal async Task RecordSessionsAsync()
    {
        foreach (var port in Enum.GetValues<Port>())
        {
            _targets = _targets.Add(await SessionRecorder.RecordAsync(port, cluster[1], cluster[2], certificates));
        }
    }

    /// <summary>
    /// Attacks every port briefly. What a node allocates only once, such as its code for certificates, joins and refusals and the
    /// buffers for them, then belongs to the baseline.
    /// </summary>
    internal async Task WarmUpAsync()
    {
        await cluster[Reserve].StartAsync();
        await cluster.AgreeWithinAsync(JoinsWithin, cluster.Nodes);
        cluster[Reserve].Terminate();
        await cluster[Reserve].EndsWithinAsync(TimeSpan.FromSeconds(JoinsWithin));
        foreach (var target in _targets)
        {
            await AttackAsync(target, () => context.DelayAsync(WarmUpSeconds));
        }
    }

    /// <summary>Attacks each port in turn. After each, the resources that the nodes use must return to the baseline.</summary>
    internal async Task RunAsync()
    {
        foreach (var target in _targets)
        {
            var (from, linesBefore) = (Monotonic.Now, LogLines().Count());
            var (begun, most) = await AttackAsync(target, () => Task.WhenAll(context.DelayAsync(_seconds), target.Port switch
            {
                Port.Pbm => OperateAsync(),
                Port.Gateway => Task.CompletedTask, // the load itself must get through here
                _ => JoinAsync(target),
            }));
            var seconds = Monotonic.Duration(Monotonic.Now - from).TotalSeconds;
            _spans.Add((target.Name, new(from, Monotonic.Now)));
            context.Promise($"{target.Name}: the attack runs", begun > 0, $"{begun} times in {seconds:0} s");
            context.ReportFigure($"{target.Name}: peak resource use of the node", most);
            var rate = (LogLines().Count() - linesBefore) / seconds;
            context.Promise($"{target.Name}: log lines of all nodes ≤ {LinesPerSecond} a second", rate <= LinesPerSecond, $"{rate:0.0}");
            var (took, grown) = await context.Baseline.WaitForReturnAsync(cluster, BackWithin, context.Patience);
            context.Promise(
                $"{target.Name}: memory and handles return to the baseline ≤ {BackWithin} s",
                grown.Length == 0,
                grown.Length == 0 ? $"{took.TotalSeconds:0.0} s" : grown);
        }
    }

    /// <summary>Checks what callers saw, and the nodes' logs.</summary>
    internal void Check(History history)
    {
        foreach (var (port, span) in _spans)
        {
            bool IsOfPort(RequestRecord request) => request.Ended >= span.From && request.Began <= span.To;
            context.Promise($"{port}: 0 failed requests", history.Failed(IsOfPort).Count == 0, history.Failures(IsOfPort));
        }

        context.PromiseNoneFailed(history);
        context.ReportFigure("slowest request", history.Slowest(_spans[0].Span.From));
        var alarms = cluster.Watch.FalseAlarms(_spans[0].Span.From, [.. Members]);
        context.Promise("no node is marked unreachable", alarms == 0, $"{alarms} seen");
        var lost = LogLines().Count(line =>
            Members.Any(member => line.Contains($"Lost the connection to peer {member.Name}#", StringComparison.Ordinal)));
        context.Promise("no connection between members is lost", lost == 0, $"{lost} lost");
        JudgeReplay(ValidHandshakes.OfData);
        JudgeReplay(ValidHandshakes.OfGateway);
    }

    /// <summary>
    /// Checks a request that was sent many times under one id: a node remembers it for <c>mesh.requests.dedup-window</c>.
    /// </summary>
    private void JudgeReplay(long number)
    {
        var starts = ScenarioContext.Executions(cluster)
            .Where(run => run.What == RecordedEvent.Start && run.Number == number)
            .GroupBy(run => run.Process)
            .Select(node => node.Select(run => run.At).Order().ToArray())
            .ToArray();
        var early = starts.SelectMany(node => node.Zip(node.Skip(1), (one, next) => Monotonic.Duration(next - one))).Count(gap => gap < Remembered);
        context.Promise(
            $"request {number}, replayed with its id, runs at most once per minute on a node",
            starts.Length > 0 && early == 0,
            $"{starts.Sum(node => node.Length)} times, {early} too early");
    }

    private async Task<(int Begun, string Most)> AttackAsync(Target target, Func<Task> meanwhile)
    {
        using var stop = new CancellationTokenSource();
        var crowds = attack.Crowds(target, context.HasNetwork ? context.Network : null);
        var attacking = Task.WhenAll(crowds.Select(crowd => crowd.RunAsync(stop.Token)));
        var watching = WatchAsync(stop.Token);
        try
        {
            await meanwhile();
        }
        finally
        {
            await stop.CancelAsync();
            await attacking;
        }

        return (crowds.Sum(crowd => crowd.Started), await watching);
    }

    /// <summary>Runs pbm during the attack.</summary>
    private async Task OperateAsync()
    {
        await context.DelayAsync(_seconds / 3);
        var took = await OperatorCommand.ShowAsync(cluster[1].Address, certificates, Path.Combine(context.Folder, "pbm.log"));
        context.Promise("pbm: an operator is answered", OperatorWithin, took);
    }

    /// <summary>Lets a node join and leave during the attack. It dials the attacked port, as a returning member does.</summary>
    private async Task JoinAsync(Target target)
    {
        await context.DelayAsync(_seconds / 3);
        await cluster[Reserve].StartAsync();
        context.Promise($"{target.Name}: a node joins", JoinsWithin, await cluster.AgreeWithinAsync(JoinsWithin, cluster.Nodes));
        cluster[Reserve].Terminate();
        var ended = await cluster[Reserve].EndsWithinAsync(TimeSpan.FromSeconds(JoinsWithin));
        context.Promise(
            $"{target.Name}: the joined node leaves",
            ended && cluster[Reserve].ExitCode == 0,
            ended ? $"exit code {cluster[Reserve].ExitCode}" : "it does not");
    }

    /// <summary>Returns the peak of each resource that the attacked node used.</summary>
    private async Task<string> WatchAsync(CancellationToken stop)
    {
        var most = new Footprint(cluster[1].ProcessId, 0, 0, 0);
        while (!stop.IsCancellationRequested)
        {
            if (cluster[1].Footprint() is { } now)
            {
                most = most.Crest(now);
            }

            await Task.Delay(BetweenLooks, CancellationToken.None);
        }

        return $"{most}";
    }

    private IEnumerable<string> LogLines() => Members.SelectMany(node => File.ReadLines(node.OutputPath));
}
