using System.Diagnostics;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Overload;

/// <summary>Answers at once, and later starves the thread pool of its process, as a blocking endpoint of the application would.</summary>
/// <param name="AfterSeconds">When the starvation begins.</param>
/// <param name="Seconds">How long the starvation lasts.</param>
internal sealed record StarvePool(double AfterSeconds, double Seconds) : NodeCommand
{
    internal const int ItemsPerSecond = 20;
    internal const int BlockSeconds = 2;

    internal override Task<NodeAnswer> RunAsync(IContenderNode node, CancellationToken cancellation)
    {
        new Thread(() => QueueWork(cancellation.WaitHandle)) { IsBackground = true, Name = "starver" }.Start();
        return Task.FromResult<NodeAnswer>(new NodeHasFinished());
    }

    private void QueueWork(WaitHandle stopping)
    {
        stopping.WaitOne(TimeSpan.FromSeconds(AfterSeconds));
        var watch = Stopwatch.StartNew();
        while (watch.Elapsed.TotalSeconds < Seconds && !stopping.WaitOne(1000 / ItemsPerSecond))
        {
            ThreadPool.QueueUserWorkItem(_ =>
                stopping.WaitOne(TimeSpan.FromSeconds(Math.Clamp(Seconds - watch.Elapsed.TotalSeconds, 0, BlockSeconds))));
        }
    }
}
