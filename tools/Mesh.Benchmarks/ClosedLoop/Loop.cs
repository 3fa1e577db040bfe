using System.Diagnostics;

namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>Sends requests one after the other, each when the last one has ended, until it is stopped.</summary>
internal sealed class Loop(Loops all, int number)
{
    /// <summary>
    /// Runs the loop. It awaits what <paramref name="send"/> returns without wrapping it, so that a request allocates only what
    /// its contender allocates.
    /// </summary>
    /// <param name="send">Sends a payload to a key's owner. An exception counts as a failed request.</param>
    /// <param name="isAnswer">Whether this is the expected reply.</param>
    internal async Task<LoopCount> RunAsync<TReply>(
        Func<string, byte[], ValueTask<TReply>> send, Func<TReply, bool> isAnswer)
    {
        var count = default(LoopCount);
        var keys = new KeyGenerator(number, all.Keys);
        var began = Stopwatch.GetTimestamp();
        for (var sent = 0L; !all.IsOver; sent++)
        {
            var isAnswered = false;
            try
            {
                var key = all.ColdKeyPrefix is { } prefix ? $"{prefix}-{number}-{sent}" : keys.Next();
                isAnswered = isAnswer(await send(key, Workload.Payload));
            }
            catch (Exception fault)
            {
                all.Note($"{fault.GetType().Name}: {fault.Message}");
            }

            var ended = Stopwatch.GetTimestamp();
            var hasBegun = ended >= all.WindowStart;
            if (hasBegun)
            {
                all.Latencies.Record(Stopwatch.GetElapsedTime(began, ended));
            }

            began = ended;
            count = count.With(isAnswered, isInWindow: hasBegun && !all.IsOver);
        }

        if (count.Failed > 0)
        {
            all.Note("a reply that is none");
        }

        return count;
    }
}
