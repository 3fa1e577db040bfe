using System.Collections.Immutable;
using System.Diagnostics;
using Mesh.Benchmarks.Failover;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Overload;

/// <summary>The replies that arrived in one step. Without replies, there is no slowest reply.</summary>
internal sealed record TimelineStep(double RepliesPerSecond, double? SlowestSeconds);

/// <summary>The outcomes of a load over time.</summary>
/// <param name="Steps">The replies of each step.</param>
/// <param name="Calls">The number of calls.</param>
/// <param name="SlowestSeconds">The longest time until a reply or a failure.</param>
/// <param name="Failures">The number of failures of each kind.</param>
internal sealed record Timeline(ImmutableArray<TimelineStep> Steps, int Calls, double SlowestSeconds, ImmutableDictionary<string, int> Failures)
    : NodeAnswer
{
    internal static Timeline Create(ImmutableArray<EndedRequest> calls, long began, int steps, double stepSeconds)
    {
        var replies = calls
            .Where(call => call.Failure is null)
            .ToLookup(call => (int)(Stopwatch.GetElapsedTime(began, call.At).TotalSeconds / stepSeconds), call => (double?)GetSeconds(call));
        return new(
            [.. Enumerable.Range(0, steps).Select(step => new TimelineStep(replies[step].Count() / stepSeconds, replies[step].Max()))],
            calls.Length,
            calls.Max(GetSeconds),
            calls.Select(call => call.Failure).OfType<string>().CountBy(kind => kind).ToImmutableDictionary());
    }

    private static double GetSeconds(EndedRequest call) => Stopwatch.GetElapsedTime(call.Due, call.At).TotalSeconds;
}
