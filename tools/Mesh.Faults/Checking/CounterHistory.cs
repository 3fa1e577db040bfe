using Mesh.Faults.Records;

namespace Mesh.Faults.Checking;

/// <summary>A completed call of a counter that starts at 0.</summary>
/// <param name="IsIncrement">Whether the call has added one. Otherwise it has only read the counter.</param>
/// <param name="Value">The count that the call has returned.</param>
/// <param name="Span">From before the call was first sent until after its answer arrived.</param>
internal readonly record struct CounterCall(bool IsIncrement, long Value, Span Span);

/// <summary>Checks that the calls of one counter are linearizable. Every increment must have been answered. Pure.</summary>
/// <remarks>
/// The values fix the only possible order: increment n, the reads of n, and then increment n + 1. The history is linearizable if the increments
/// have returned 1 to n, and if no call has ended before a call began that precedes it in that order.
/// </remarks>
internal static class CounterHistory
{
    public static IEnumerable<string> FindViolations(IReadOnlyCollection<CounterCall> calls)
    {
        long[] increments = [.. calls.Where(call => call.IsIncrement).Select(call => call.Value).Order()];
        if (increments.Index().FirstOrDefault(one => one.Item != one.Index + 1, (Index: -1, Item: 0)) is { Index: >= 0 } gap)
        {
            yield return $"increment {gap.Index + 1} returned {gap.Item}";
        }

        CounterCall? lastBegun = null; // among the calls that come earlier in the order
        foreach (var step in calls.GroupBy(call => (call.Value, IsRead: !call.IsIncrement)).OrderBy(step => step.Key))
        {
            if (step.Key.Value > increments.Length)
            {
                yield return $"a call returned {step.Key.Value} after only {increments.Length} increments";
            }

            if (lastBegun is { } earlier && step.Any(call => call.Span.To < earlier.Span.From))
            {
                yield return $"a call that returned {earlier.Value} began after another call had returned {step.Key.Value}";
            }

            var latest = step.MaxBy(call => call.Span.From);
            lastBegun = lastBegun?.Span.From > latest.Span.From ? lastBegun : latest;
        }
    }
}
