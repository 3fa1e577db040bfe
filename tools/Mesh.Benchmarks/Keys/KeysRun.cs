using System.Collections.Immutable;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Keys;

/// <summary>Measures how much memory an active key takes: the growth of all nodes, divided by the keys that were activated.</summary>
/// <param name="contenders">Contenders with an actor for each key.</param>
/// <param name="keys">How many keys to activate.</param>
/// <param name="progress">Receives each figure when it has been measured.</param>
internal sealed class KeysRun(ImmutableArray<IContender> contenders, int keys, TextWriter progress)
{
    private const int Before = 10_000; // so that tables and pools exist

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly List<string> _faults = [];

    /// <summary>What went wrong so far, as sentences.</summary>
    internal ImmutableArray<string> Faults => [.. _faults];

    internal async Task<ImmutableArray<KeyFootprint>> RunAsync(CancellationToken cancellation)
    {
        var found = ImmutableArray.CreateBuilder<KeyFootprint>();
        foreach (var contender in contenders)
        {
            try
            {
                found.Add(await MeasureAsync(contender, cancellation));
                progress.WriteLine($"{contender.Name}: {found[^1].Used:N0} B of objects, {found[^1].Resident:N0} B resident for each key");
            }
            catch (NodeFailedException fault)
            {
                _faults.Add(fault.Message);
                progress.WriteLine(fault.Message);
            }
        }

        return found.ToImmutable();
    }

    private async Task<KeyFootprint> MeasureAsync(IContender contender, CancellationToken cancellation)
    {
        await using var cluster = await ContenderCluster.StartAsync(contender, Plan.Nodes, Plan.Timeout);
        await ActivateAsync(cluster, 0, Before, cancellation);
        var before = await SizeAsync(cluster, cancellation);
        await ActivateAsync(cluster, Before, keys, cancellation);
        var after = await SizeAsync(cluster, cancellation);
        return new KeyFootprint(contender.Name, (double)(after.Used - before.Used) / keys, (double)(after.Resident - before.Resident) / keys);
    }

    private static async Task ActivateAsync(ContenderCluster cluster, int first, int count, CancellationToken cancellation) =>
        await cluster.Nodes[0].AskAsync<NodeHasFinished>(new ActivateKeys(first, count), Patience).WaitAsync(cancellation);

    private static async Task<HeapSize> SizeAsync(ContenderCluster cluster, CancellationToken cancellation)
    {
        var sizes = await Task.WhenAll(cluster.Nodes.Select(node => node.AskAsync<HeapSize>(new MeasureHeap(), Patience).WaitAsync(cancellation)));
        return new HeapSize(sizes.Sum(size => size.Used), sizes.Sum(size => size.Resident));
    }
}

/// <summary>What an active key takes.</summary>
/// <param name="Contender">The contender.</param>
/// <param name="Used">Bytes of live objects.</param>
/// <param name="Resident">Bytes of memory that the processes occupy.</param>
internal sealed record KeyFootprint(string Contender, double Used, double Resident);
