using System.Globalization;
using System.Runtime;
using System.Text;
using Mesh.Faults.Records;

namespace Mesh.Faults.Services;

/// <summary>
/// Allocates 1 GiB of large objects and many small ones, and compacts the heap until garbage collections have paused the process
/// for 2 s in all. The reply is this pause in milliseconds.
/// </summary>
internal sealed class Churn(Recorder recorder) : IServiceHandler
{
    private const int BlockBytes = 8 << 20;
    private const int Blocks = 128;
    private const int BlocksHeld = 16;
    private const int SmallObjects = 4_000_000; // they make a compaction long: each has to be moved

    private static readonly TimeSpan StandsStill = TimeSpan.FromSeconds(2);

    /// <inheritdoc/>
    public async ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
    {
        using (recorder.Start(request))
        {
            await Task.Yield(); // leaves the thread that other requests arrive on
            var before = GC.GetTotalPauseDuration();
            ChurnFrom(before);
            var paused = GC.GetTotalPauseDuration() - before;
            GC.Collect(2, GCCollectionMode.Aggressive, blocking: true, compacting: true); // returns the memory
            return Reply.With(Encoding.ASCII.GetBytes(paused.TotalMilliseconds.ToString("0", CultureInfo.InvariantCulture)));
        }
    }

    private static void ChurnFrom(TimeSpan before)
    {
        var small = new object?[SmallObjects];
        var large = new byte[BlocksHeld][];
        for (var block = 0; block < Blocks; block++)
        {
            large[block % BlocksHeld] = new byte[BlockBytes];
        }

        while (GC.GetTotalPauseDuration() - before < StandsStill)
        {
            for (var i = 0; i < SmallObjects; i += 2) // replaces every other object, so that there are holes to compact
            {
                small[i] = new object();
            }

            GCSettings.LargeObjectHeapCompactionMode = GCLargeObjectHeapCompactionMode.CompactOnce;
            GC.Collect(2, GCCollectionMode.Forced, blocking: true, compacting: true);
        }

        GC.KeepAlive(large);
        GC.KeepAlive(small);
    }
}
