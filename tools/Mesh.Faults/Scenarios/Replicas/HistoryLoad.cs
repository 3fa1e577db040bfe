using System.Collections.Concurrent;
using Mesh.Faults.Checking;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>Reads and changes a few counters through all replicas during a fault, and then checks each counter's history.</summary>
internal sealed class HistoryLoad(ScenarioContext context, Cluster cluster)
{
    /// <summary>The promise that fails if a read returns old state.</summary>
    internal const string Linearizable = "each counter's history is linearizable";

    private const string Service = "tickets";
    private const int Keys = 12;
    private const int Writers = 6;
    private const int Readers = 12;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(40);

    /// <summary>A read is not repeated, because a long interval could hide that its value is old.</summary>
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(5);

    private readonly ConcurrentQueue<(string Key, CounterCall Call)> _history = new();
    private int _unansweredChanges;
    private int _unansweredReads;

    /// <summary>Returns how many replicas answer when each of them gets a read of the same key.</summary>
    internal async Task<int> CountAnsweringReplicasAsync()
    {
        var nodes = new HashSet<string>();
        foreach (var node in cluster.Nodes)
        {
            using var caller = new RepeatingCaller([node.Address.Gateway]);
            nodes.Add((await caller.CallAsync(new(Service, GetKey(0), "count", new { }))).Node);
        }

        return nodes.Count;
    }

    internal async Task RunAsync(Func<Task> disturb)
    {
        using var caller = new RepeatingCaller(cluster.Nodes.Select(node => node.Address.Gateway));
        var writers = context.DisposeAtEnd(new ClosedLoop(Writers, Pause, (random, id) => DrawAsync(caller, random, id)));
        var readers = context.DisposeAtEnd(new ClosedLoop(Readers, Pause, (random, _) => ReadAsync(caller, random)));
        writers.Start(context.Seed);
        readers.Start(context.Seed);
        await context.DelayAsync(3);
        await disturb();
        await context.DelayAsync(3);
        await Task.WhenAll(writers.EndAsync(), readers.EndAsync());

        string[] violations =
        [
            .. _history.GroupBy(entry => entry.Key, entry => entry.Call)
                .SelectMany(calls => CounterHistory.FindViolations([.. calls]).Select(violation => $"{calls.Key}: {violation}")),
        ];
        var changes = _history.Count(entry => entry.Call.IsIncrement);
        var reads = _history.Count - changes;
        context.Promise("every change is answered", _unansweredChanges == 0, $"{_unansweredChanges} unanswered");
        context.Promise(
            Linearizable,
            violations.Length == 0 && changes > 0 && reads > 0,
            violations.Length == 0 ? $"{changes:N0} changes, {reads:N0} reads" : $"{violations.Length}: {string.Join("; ", violations.Take(3))}");
        context.ReportFigure("reads without an answer", $"{_unansweredReads:N0}");
    }

    private static string GetKey(int number) => $"desk-{number}";

    private async Task DrawAsync(RepeatingCaller caller, Random random, string id)
    {
        var call = new Call(Service, GetKey(random.Next(Keys)), "draw", new { }) { Id = id, Turn = random.Next(cluster.Nodes.Length) };
        if (!TryRecord(call, await caller.CallAsync(call)))
        {
            Interlocked.Increment(ref _unansweredChanges);
        }
    }

    private async Task ReadAsync(RepeatingCaller caller, Random random)
    {
        var call = new Call(Service, GetKey(random.Next(Keys)), "count", new { }) { Turn = random.Next(cluster.Nodes.Length), GiveUpAfter = ReadTimeout };
        if (!TryRecord(call, await caller.CallAsync(call)))
        {
            Interlocked.Increment(ref _unansweredReads);
        }
    }

    private bool TryRecord(Call call, CallResult result)
    {
        if (result.IsReplied)
        {
            _history.Enqueue((call.Key, new(IsIncrement: call.Id is not null, result.Read<long>(), result.Span)));
        }

        return result.IsReplied;
    }
}
