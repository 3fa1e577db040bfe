using System.Diagnostics;
using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Processes;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.Benchmarks.Workflows;

/// <summary>Runs as many steps as its input says, each of which adds one.</summary>
[MeshService("count")]
internal interface ICount : IWorkflow<int, int>;

/// <summary>Sleeps for as many days as its input says.</summary>
[MeshService("sleep")]
internal interface ISleep : IWorkflow<int>;

/// <summary>One node with workflows on a database of its own, with its caller in this process.</summary>
internal sealed class WorkflowNode : IAsyncDisposable
{
    private static readonly TimeSpan PassivateAfter = TimeSpan.FromSeconds(2);

    private readonly ClusterDatabase _database = new("workflows");
    private readonly IHost _host;
    private int _sleeping;

    public WorkflowNode() => _host = LocalNode.Create(
        $"postgres = \"{_database.ConnectionString}\"",
        mesh => mesh.AddWorkflow<ICount, CountWorkflow>().AddWorkflow<ISleep, SleepWorkflow>().ConfigureService("sleep", sleep => sleep.PassivateAfter = PassivateAfter));

    private IMesh Mesh => field ??= _host.Services.GetRequiredService<IMesh>();

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await _host.StartAsync(cancellationToken);
        await Mesh.Get<ICount>("first", new() { Deadline = TimeSpan.FromSeconds(30) }).GetStatusAsync();
    }

    public async Task<LoadResult> MeasureAsync(int inFlight, double seconds)
    {
        var began = Stopwatch.GetTimestamp();
        var times = await Task.WhenAll(Enumerable.Range(0, inFlight).Select(_ => Task.Run(async () =>
        {
            var own = new List<double>();
            while (Stopwatch.GetElapsedTime(began).TotalSeconds < seconds)
            {
                own.Add((await RunAsync(steps: 3)).TotalMilliseconds);
            }

            return own;
        })));
        var elapsed = Stopwatch.GetElapsedTime(began);
        double[] sorted = [.. times.SelectMany(own => own).Order()];
        return new(sorted.Length / elapsed.TotalSeconds, sorted[sorted.Length / 2]);
    }

    /// <summary>Starts one instance, and returns the time until its result.</summary>
    public async Task<TimeSpan> RunAsync(int steps)
    {
        var began = Stopwatch.GetTimestamp();
        var instance = Mesh.Get<ICount>($"{Guid.NewGuid()}");
        await instance.StartAsync(steps);
        return await instance.GetResultAsync() == steps
            ? Stopwatch.GetElapsedTime(began)
            : throw new InvalidOperationException("A workflow has returned a wrong result.");
    }

    /// <summary>Starts instances until a number of them sleeps, and returns the size of the heap when all have left the memory.</summary>
    public async Task<long> MeasureSleepingAsync(int count, CancellationToken cancellationToken)
    {
        await Parallel.ForAsync(_sleeping, count, new ParallelOptions { MaxDegreeOfParallelism = 256, CancellationToken = cancellationToken }, (number, _) =>
            Mesh.Get<ISleep>($"{number:D8}", new() { Deadline = TimeSpan.FromSeconds(30) }).StartAsync(30));
        _sleeping = count;
        await Task.Delay(5 * PassivateAfter, cancellationToken);
        return GC.GetTotalMemory(forceFullCollection: true);
    }

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
        _database.Dispose();
    }

    internal sealed class CountWorkflow : IWorkflowDefinition<int, int>
    {
        public async Task<int> RunAsync(IWorkflowContext context, int input, CancellationToken cancellationToken)
        {
            var sum = 0;
            for (var index = 0; index < input; index++)
            {
                sum = await context.StepAsync($"add {index}", _ => sum + 1, cancellationToken: cancellationToken);
            }

            return sum;
        }
    }

    private sealed class SleepWorkflow : IWorkflowDefinition<int>
    {
        public Task RunAsync(IWorkflowContext context, int input, CancellationToken cancellationToken) =>
            context.SleepAsync("pause", TimeSpan.FromDays(input), cancellationToken);
    }
}
