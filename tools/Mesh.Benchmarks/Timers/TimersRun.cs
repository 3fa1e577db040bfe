using System.Diagnostics;
using Mesh.Benchmarks.Processes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.Benchmarks.Timers;

/// <summary>The result of one run.</summary>
/// <param name="OnTimeShare">The share of the expected ticks that ran within 20 ms of their time.</param>
/// <param name="MedianDelayMs">The median delay of the ticks that ran.</param>
/// <param name="P99DelayMs">The 99th percentile of that delay.</param>
/// <param name="Processors">The processor time for each second.</param>
internal sealed record TimerFigures(double OnTimeShare, double MedianDelayMs, double P99DelayMs, double Processors);

/// <summary>Runs one node in this process, and measures the ticks of its keys.</summary>
internal static class TimersRun
{
    private const int OnTimeSteps = 200; // of 0.1 ms

    internal static async Task<TimerFigures> RunAsync(string store, int keys, TimeSpan time, CancellationToken cancellationToken)
    {
        var directory = Directory.CreateTempSubdirectory("mesh-timers-");
        try
        {
            using var host = CreateHost(store, directory.FullName);
            await host.StartAsync(cancellationToken);
            var mesh = host.Services.GetRequiredService<IMesh>();
            await Parallel.ForAsync(
                0,
                keys,
                new ParallelOptions { MaxDegreeOfParallelism = 16, CancellationToken = cancellationToken },
                (key, _) => mesh.Get<ITicker>($"key-{key}").StartAsync());
            await Task.Delay(time, cancellationToken);
            var figures = await MeasureAsync(keys, time, cancellationToken);
            await host.StopAsync(cancellationToken);
            return figures;
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    private static async Task<TimerFigures> MeasureAsync(int keys, TimeSpan time, CancellationToken cancellationToken)
    {
        var delays = TickService.Delays = TickService.CreateDelays();
        var (startedAt, processorTime) = (Stopwatch.GetTimestamp(), Environment.CpuUsage.TotalTime);
        await Task.Delay(time, cancellationToken);
        TickService.Delays = TickService.CreateDelays();
        var elapsed = Stopwatch.GetElapsedTime(startedAt);
        var expected = Math.Max(delays.Sum(), keys * (elapsed / TickService.Period));
        return new(
            delays.Take(OnTimeSteps).Sum() / expected,
            FindPercentile(delays, 0.5),
            FindPercentile(delays, 0.99),
            (Environment.CpuUsage.TotalTime - processorTime) / elapsed);
    }

    private static double FindPercentile(long[] delays, double share)
    {
        var remaining = delays.Sum() * share;
        return Array.FindIndex(delays, count => (remaining -= count) <= 0) / 10.0;
    }

    private static IHost CreateHost(string store, string directory) =>
        LocalNode.Create($"store = {store}, directory = \"{directory.Replace('\\', '/')}\"", mesh => mesh.AddService<ITicker, TickService>());
}
