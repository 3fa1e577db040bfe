using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using Mesh.Faults.Records;
using Mesh.Faults.Services;
using Microsoft.Extensions.Hosting;

namespace Mesh.Faults.Overload;

/// <summary>Runs all cases from inside a replica, because this load would saturate the processor if it came over HTTP.</summary>
internal sealed class OverloadDriver(IMesh mesh) : BackgroundService
{
    /// <summary>The load begins when this file exists in the scenario's folder.</summary>
    internal const string StartFile = "overload.start";

    /// <summary>The file that gets the <see cref="OverloadFigures"/> of all cases.</summary>
    internal const string ResultFile = "overload.json";

    private const int WarmUpAttempts = 5;

    private static readonly TimeSpan WarmUpTime = TimeSpan.FromSeconds(4);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!File.Exists(Path.Combine(ContainmentServices.Folder, StartFile)))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(100), stoppingToken);
        }

        var path = Path.Combine(ContainmentServices.Folder, ResultFile);
        await File.WriteAllTextAsync($"{path}.part", JsonSerializer.Serialize(await MeasureAsync()), stoppingToken);
        File.Move($"{path}.part", path);
    }

    /// <summary>Groups the cases that run in turn. The peaks of the stateless cases must not coincide.</summary>
    private static IEnumerable<OverloadCase[]> CreateSequences()
    {
        var stateless = OverloadCase.All.Where(one => !one.IsStored).GroupBy(one => (one.Milliseconds, one.Attempts));
        return stateless
            .Select((loads, index) => loads.Concat(loads).Skip(index % loads.Count()).Take(loads.Count()).ToArray())
            .Concat(OverloadCase.All.Where(one => one.IsStored).Chunk(1));
    }

    private async Task<OverloadFigures[]> MeasureAsync()
    {
        var clock = Stopwatch.StartNew();
        var callers = OverloadCase.All.ToDictionary(one => one, one => new OverloadCaller(mesh, one.Service, clock));
        var references = OverloadServices.References.ToDictionary(service => service, service => new OverloadCaller(mesh, service, clock));
        await Task.WhenAll(callers.Values.Select(caller => caller.CallAsync(WarmUpAttempts, retryUntil: double.MaxValue)));
        await Task.WhenAll(references.Values.Select(caller => caller.KeepBusyAsync(Task.Delay(WarmUpTime))));

        var began = new ConcurrentDictionary<OverloadCase, double>();
        foreach (var half in CreateSequences().GroupBy(sequence => sequence[0].IsStored)) // two slow cores cannot carry both halves
        {
            var load = Task.WhenAll(half.Select(async sequence =>
            {
                foreach (var one in sequence)
                {
                    began[one] = await callers[one].OverloadAsync(one);
                }
            }));
            var busy = references.Where(reference => reference.Key.IsStored == half.Key).Select(reference => reference.Value.KeepBusyAsync(load));
            await Task.WhenAll(busy.Append(load));
        }

        var runs = new RunFiles(ContainmentServices.Folder).Read(OverloadServices.Name).Select(run => run.Number).ToHashSet();
        return
        [
            .. OverloadCase.All.Select(one =>
                OverloadFigures.Compute(one, began[one], callers[one], references[one.Service.Reference].Attempts, runs)),
        ];
    }
}
