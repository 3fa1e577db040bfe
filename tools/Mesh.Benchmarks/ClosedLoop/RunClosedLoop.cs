using System.Collections.Immutable;
using System.Diagnostics;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>Runs and measures a closed loop in the process that receives this command.</summary>
/// <param name="InFlight">How many requests are in flight at any time.</param>
/// <param name="Seconds">How long it runs.</param>
/// <param name="Nodes">The ids of the processes that host keys.</param>
/// <param name="Caller">The id of the process that receives the command.</param>
internal sealed record RunClosedLoop(int InFlight, double Seconds, ImmutableArray<int> Nodes, int Caller) : NodeCommand
{
    // Shared by all runs, so that the threads' histograms exist when a window begins.
    private static readonly Latencies Latencies = new();

    /// <summary>The keys that get requests.</summary>
    public KeySlice Keys { get; init; } = KeySlice.All;

    /// <summary>If set, each request goes to a new key that begins with this text.</summary>
    public string? ColdKeyPrefix { get; init; }

    /// <summary>The id of PostgreSQL's main process; null without a database.</summary>
    public int? DatabaseProcess { get; init; }

    /// <summary>How long the loop runs before its rate and its latencies are measured.</summary>
    public double LeadInSeconds { get; init; }

    internal override Task<NodeAnswer> RunAsync(IContenderNode node, CancellationToken cancellation) =>
        Task.Factory.StartNew(
            () => Measure(node, cancellation),
            cancellation,
            TaskCreationOptions.LongRunning, // the pool's threads are busy, and would see the window's end late
            TaskScheduler.Default);

    private NodeAnswer Measure(IContenderNode node, CancellationToken cancellation)
    {
        var processes = Nodes.Contains(Caller) ? Nodes : Nodes.Add(Caller);
        Latencies.Reset();
        foreach (var process in Nodes)
        {
            Footprint.ForgetPeak(process);
        }

        var database = GetDatabaseSeconds();
        var machine = Footprint.MachineSeconds();
        var processor = Footprint.ProcessorSeconds(processes);
        var allocated = GC.GetTotalAllocatedBytes();
        var began = Stopwatch.GetTimestamp();
        var windowStart = began + (long)(LeadInSeconds * Stopwatch.Frequency);
        var loops = new Loops(node, InFlight, Latencies, Keys, ColdKeyPrefix, windowStart);
        cancellation.WaitHandle.WaitOne(TimeSpan.FromSeconds(LeadInSeconds + Seconds));
        loops.Stop();
        var window = Stopwatch.GetElapsedTime(windowStart);
        var count = loops.CountAsync().GetAwaiter().GetResult();
        var elapsed = Stopwatch.GetElapsedTime(began);
        processor = Footprint.ProcessorSeconds(processes) - processor;
        machine = Footprint.MachineSeconds() - machine;
        database = GetDatabaseSeconds() - database;
        allocated = GC.GetTotalAllocatedBytes() - allocated;
        var peak = Nodes.Max(Footprint.PeakBytes);

        return LoopFigures.Of(count, window, Latencies.Percentiles(50, 99), processor, allocated, peak) with
        {
            OtherProcessors = Math.Max(0, (machine - processor - database) / elapsed.TotalSeconds),
            DatabaseMicroseconds = database * 1e6 / count.Served,
            Fault = loops.Fault,
        };
    }

    private double GetDatabaseSeconds() => DatabaseProcess is { } process ? Footprint.FamilySeconds(process) : 0;
}
