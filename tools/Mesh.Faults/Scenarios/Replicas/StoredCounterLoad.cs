using System.Diagnostics;
using Mesh.Faults.Processes;
using Mesh.Faults.Services;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>Changes stored counters at a fixed rate through some replicas. Each call has the default deadline.</summary>
internal sealed class StoredCounterLoad(ScenarioContext context, IEnumerable<FaultyNode> through) : IDisposable
{
    internal const int Keys = 61; // odd, so that each key is called through both gateways

    private const int CallsPerWork = 25;

    private static readonly TimeSpan DefaultDeadline = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan GiveUpAfter = DefaultDeadline * 1.5;

    private readonly RepeatingCaller _caller = new(through.Select(node => node.Address.Gateway)) { IsBehindLoadBalancer = true };
    private readonly List<Task<CallResult>> _calls = [];
    private readonly int[] _confirmedCounts = new int[Keys];
    private volatile int _lastConfirmedKey;

    internal int CallsPerSecond { get; init; } = 50;

    /// <summary>Whether some calls also send a message, enqueue a job and start a workflow.</summary>
    internal bool SendsWork { get; init; }

    /// <summary>Whether a call without an answer is repeated with its ID, because the scenario also stops the gateways.</summary>
    internal bool RepeatsCalls { get; init; }

    /// <summary>The reasons of the answers that were errors.</summary>
    internal IReadOnlyDictionary<string, int> Errors => _caller.Unwanted;

    /// <summary>How many calls had such work.</summary>
    internal int WorkCount { get; private set; }

    internal int CallCount => _calls.Count;

    /// <summary>The key of the last change that was answered.</summary>
    internal int LastConfirmedKey => _lastConfirmedKey;

    /// <summary>Returns a read of a key, which the caller does not repeat.</summary>
    internal static Call CreateSingleRead(int key) => CreateCall(key, "read", new { }) with { GiveUpAfter = GiveUpAfter };

    /// <summary>Returns the highest count with which a change of a key has been answered.</summary>
    internal int GetConfirmedCount(int key)
    {
        lock (_confirmedCounts)
        {
            return _confirmedCounts[key];
        }
    }

    /// <summary>Calls each key twice, one call at a time, so that the replicas do not all compile their first call at once.</summary>
    internal async Task WarmUpAsync()
    {
        while (_calls.Count < 2 * Keys)
        {
            await SendNextAsync();
        }
    }

    /// <summary>Sends calls until a task has ended, and returns their results.</summary>
    internal async Task<CallResult[]> RunDuringAsync(Task period)
    {
        var first = _calls.Count;
        var watch = Stopwatch.StartNew();
        while (!period.IsCompleted)
        {
            while (_calls.Count - first < watch.Elapsed.TotalSeconds * CallsPerSecond)
            {
                _ = SendNextAsync();
            }

            await context.DelayAsync(0.01);
        }

        await period;
        return await Task.WhenAll(_calls.Skip(first));
    }

    /// <summary>Checks that no call has failed, and that each call was counted once. A failed call may have been counted.</summary>
    internal async Task CheckAsync()
    {
        var results = await Task.WhenAll(_calls);
        var failed = results.Count(result => !result.IsReplied);
        var reasons = _caller.Unwanted.Concat(_caller.Lost).Select(reason => $"; {reason.Value} {reason.Key}");
        context.Promise("no stored call fails", failed == 0, $"{failed} of {results.Length}{string.Concat(reasons)}");

        var wrong = 0;
        foreach (var calls in results.Index().GroupBy(call => call.Index % Keys, call => call.Item))
        {
            var stored = (await ContainmentStage.RequireReplyAsync(_caller, CreateCall(calls.Key, "read", new { }))).Read<int>();
            var replies = calls.Where(call => call.IsReplied).Select(call => call.Read<int>()).ToList();
            if (stored > calls.Count() || replies.Any(count => count > stored) || replies.Distinct().Count() < replies.Count)
            {
                wrong++;
            }
        }

        context.Promise("each counter is exact", wrong == 0, $"{wrong} of {Keys} wrong");
    }

    /// <summary>Returns how many keys have been answered by more than one node since a call.</summary>
    internal async Task<int> CountMovedKeysAsync(int firstCall) => (await Task.WhenAll(_calls)).Index().Skip(firstCall)
        .Where(call => call.Item.IsReplied)
        .GroupBy(call => call.Index % Keys, call => call.Item.Node)
        .Count(nodes => nodes.Distinct().Count() > 1);

    public void Dispose() => _caller.Dispose();

    private Task<CallResult> SendNextAsync()
    {
        int? work = SendsWork && _calls.Count % CallsPerWork == 0 ? WorkCount++ : null;
        var call = CreateCall(_calls.Count, "add", new { work });
        call = RepeatsCalls ? call with { Id = $"add-{_calls.Count}" } : call with { GiveUpAfter = GiveUpAfter };
        _calls.Add(ChangeAsync(_calls.Count % Keys, call));
        return _calls[^1];
    }

    private async Task<CallResult> ChangeAsync(int key, Call call)
    {
        var result = await _caller.CallAsync(call);
        if (result.IsReplied)
        {
            lock (_confirmedCounts)
            {
                _confirmedCounts[key] = Math.Max(_confirmedCounts[key], result.Read<int>());
                _lastConfirmedKey = key;
            }
        }

        return result;
    }

    private static Call CreateCall(int number, string method, object arguments) =>
        new(StoredCounterServices.Counter, $"key-{number % Keys}", method, arguments) { Turn = number, Deadline = DefaultDeadline };
}
