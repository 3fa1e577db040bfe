using System.Collections.Immutable;
using System.Diagnostics;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Idle;

/// <summary>What one node of a cluster takes in a window with few or no requests, as the mean of its nodes.</summary>
/// <param name="Processor">Percent of one processor.</param>
/// <param name="Jit">Percent of the time in which the JIT compiler runs, including its waits for a processor.</param>
/// <param name="Switches">Context switches per second, over all threads.</param>
/// <param name="Megabytes">Resident memory, in 10^6 bytes.</param>
/// <param name="Database">Percent of one processor that the whole PostgreSQL server takes; 0 without a server.</param>
internal readonly record struct IdleFigures(double Processor, double Jit, double Switches, double Megabytes, double Database)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>Measures a cluster during an action.</summary>
    internal static async Task<IdleFigures> MeasureAsync(ContenderCluster cluster, Func<Task> action)
    {
        ImmutableArray<int> nodes = [.. cluster.Nodes.Select(node => node.Id)];
        var jit = await GetJitSecondsAsync(cluster);
        var (processor, switches, database) = (Footprint.ProcessorSeconds(nodes), Footprint.ContextSwitches(nodes), GetDatabaseSeconds());
        var began = Stopwatch.GetTimestamp();
        await action();
        var elapsed = Stopwatch.GetElapsedTime(began).TotalSeconds;
        var nodeSeconds = elapsed * nodes.Length;
        processor = Footprint.ProcessorSeconds(nodes) - processor;
        var switchCount = Footprint.Between(switches, Footprint.ContextSwitches(nodes));
        database = GetDatabaseSeconds() - database;
        jit = await GetJitSecondsAsync(cluster) - jit;
        return new(
            processor / nodeSeconds * 100,
            jit / nodeSeconds * 100,
            switchCount / nodeSeconds,
            nodes.Average(Footprint.ResidentBytes) / 1e6,
            database / elapsed * 100);
    }

    private static async Task<double> GetJitSecondsAsync(ContenderCluster cluster) =>
        (await cluster.AskAllAsync<CompiledMethods>(new CountCompiled(), Patience)).Sum(answer => answer.Seconds);

    private static double GetDatabaseSeconds() => BenchmarkServer.ProcessId is { } process ? Footprint.FamilySeconds(process) : 0;
}
