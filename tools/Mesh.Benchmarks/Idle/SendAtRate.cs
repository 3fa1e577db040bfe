using System.Diagnostics;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Idle;

/// <summary>Sends requests at even intervals from the process that receives this command. Fails if a request fails.</summary>
/// <remarks>The thread wakes once for each request. The open loop of <c>failover</c> polls, which would cost more than the requests.</remarks>
/// <param name="PerSecond">Requests per second.</param>
/// <param name="Seconds">How long requests are sent.</param>
/// <param name="Keys">The keys that get requests.</param>
internal sealed record SendAtRate(int PerSecond, double Seconds, KeySlice Keys) : NodeCommand
{
    internal override async Task<NodeAnswer> RunAsync(IContenderNode node, CancellationToken cancellation)
    {
        var requests = await Task.Factory.StartNew(
            () => Send(node, cancellation), cancellation, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        var replies = await Task.WhenAll(requests);
        return replies.Contains(false) ? throw new InvalidDataException("A key returned an unexpected reply.") : new NodeHasFinished();
    }

    private List<Task<bool>> Send(IContenderNode node, CancellationToken cancellation)
    {
        var requests = new List<Task<bool>>();
        var keys = new KeyGenerator(seed: 1, Keys);
        var watch = Stopwatch.StartNew();
        while (requests.Count < PerSecond * Seconds && !cancellation.IsCancellationRequested)
        {
            requests.Add(node.EchoAsync(keys.Next(), Workload.Payload).AsTask());
            var pause = TimeSpan.FromSeconds((double)requests.Count / PerSecond) - watch.Elapsed;
            if (pause > TimeSpan.Zero)
            {
                cancellation.WaitHandle.WaitOne(pause);
            }
        }

        return requests;
    }
}
