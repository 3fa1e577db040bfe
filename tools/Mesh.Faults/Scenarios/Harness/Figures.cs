using System.Collections.Immutable;
using Mesh.Faults.Checking;
using Mesh.Faults.Records;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>Figures that scenarios take from a history, and promises that several of them make.</summary>
internal static class Figures
{
    /// <summary>The promise that no two nodes are active for one strict key.</summary>
    internal const string OnTwoNodes = "no key is active on two nodes";

    /// <summary>The requests that did not get a reply.</summary>
    internal static IReadOnlyList<RequestRecord> Failed(this History history, Func<RequestRecord, bool>? which = null) =>
        [.. history.Requests.Where(request => !request.IsReplied && (which?.Invoke(request) ?? true))];

    /// <summary>How many requests failed of how many, and with which outcomes.</summary>
    internal static string Failures(this History history, Func<RequestRecord, bool>? which = null)
    {
        var failed = history.Failed(which);
        var all = history.Requests.Count(request => which?.Invoke(request) ?? true);
        return failed.Count == 0
            ? $"0 of {all}"
            : $"{failed.Count} of {all} ({string.Join(", ", failed
                .GroupBy(request => $"{request.Outcome} {request.Reason}")
                .OrderByDescending(kind => kind.Count())
                .Select(kind => $"{kind.Key} {kind.Count()}"))})";
    }

    /// <summary>The longest time that a reply took, of requests that ended after a moment.</summary>
    internal static TimeSpan Slowest(this History history, long after, Func<RequestRecord, bool>? which = null) => history.Requests
        .Where(request => request.Ended >= after && request.IsReplied && (which?.Invoke(request) ?? true))
        .Select(history.TookWithoutStalls)
        .DefaultIfEmpty()
        .Max();

    /// <summary>The share of requests begun between two moments that got a reply, from 0 to 1.</summary>
    internal static double Share(this History history, long from, long to, Func<RequestRecord, bool>? which = null)
    {
        var begun = history.Requests
            .Where(request => request.Began >= from && request.Began < to && (which?.Invoke(request) ?? true))
            .ToArray();
        return begun.Length == 0 ? 0 : (double)begun.Count(request => request.IsReplied) / begun.Length;
    }

    /// <summary>How long after a moment the last failed request began; zero if none failed.</summary>
    internal static TimeSpan LastFailure(this History history, long after, Func<RequestRecord, bool>? which = null) =>
        history.Failed(request => request.Began >= after && (which?.Invoke(request) ?? true))
            .Select(request => Monotonic.Duration(request.Began - after))
            .DefaultIfEmpty()
            .Max();

    /// <summary>
    /// How long after a fault the last request began that was answered by another node than its key had before the fault.
    /// </summary>
    internal static TimeSpan LastAbroad(this History history, Span fault)
    {
        var homes = history.Requests
            .Where(request => request.IsReplied && request.Ended < fault.From)
            .GroupBy(request => (request.Service, request.Key))
            .ToDictionary(key => key.Key, key => key.MaxBy(request => request.Ended)!.Node);
        return history.Requests
            .Where(request => request.IsReplied && request.Began > fault.To
                && homes.TryGetValue((request.Service, request.Key), out var home) && home != request.Node)
            .Select(request => Monotonic.Duration(request.Began - fault.To))
            .DefaultIfEmpty()
            .Max();
    }

    /// <summary>The percentile (0 to 1) of the times that replies took, of requests begun between two moments.</summary>
    internal static TimeSpan Percentile(this History history, double share, long from, long to, Func<RequestRecord, bool>? which = null)
    {
        var took = history.Requests
            .Where(request => request.IsReplied && request.Began >= from && request.Began < to)
            .Where(request => which?.Invoke(request) ?? true)
            .Select(history.TookWithoutStalls)
            .Order()
            .ToArray();
        return took.Length == 0 ? TimeSpan.Zero : took[Math.Min(took.Length - 1, (int)(took.Length * share))];
    }

    /// <summary>Promises that none of these requests failed.</summary>
    internal static void PromiseNoneFailed(this ScenarioContext context, History history, Func<RequestRecord, bool>? which = null) =>
        context.Promise("0 failed requests", history.Failed(which).Count == 0, history.Failures(which));

    /// <summary>Promises each rule of strict affinity, given the violations that were found.</summary>
    internal static void PromiseStrict(this ScenarioContext context, ImmutableArray<Violation> violations)
    {
        context.PromiseUnbroken("no request runs twice", violations, AtMostOnce.Name);
        if (context.IsReplicaMode)
        {
            return; // no actor has strict affinity
        }

        context.PromiseUnbroken(OnTwoNodes, violations, OneActiveNode.Name);
        context.PromiseUnbroken("no acknowledged step is out of order while its actor lives", violations, StepsInOrder.Name);
    }

    /// <summary>Reports how many requests ran twice. Idempotent ones may; an invariant checks the others.</summary>
    internal static void MeasureTwice(this ScenarioContext context, Cluster cluster)
    {
        var starts = ScenarioContext.Executions(cluster)
            .Where(run => run is { What: RecordedEvent.Start, Number: > 0 })
            .CountBy(run => run.Number)
            .ToArray();
        var twice = starts.Count(start => start.Value > 1);
        context.ReportFigure("requests that ran twice", $"{twice} of {starts.Length}");
    }

    /// <summary>Promises a minimum share of replies, in percent.</summary>
    internal static void PromiseShare(this ScenarioContext context, string what, double percent, double share) =>
        context.Promise($"{what} ≥ {percent:0.##} %", share * 100 >= percent, $"{share * 100:0.00} %");

    /// <summary>Adds seconds to a moment.</summary>
    internal static long After(this long moment, double seconds) => moment + TimeSpan.FromSeconds(seconds).Nanoseconds();
}
