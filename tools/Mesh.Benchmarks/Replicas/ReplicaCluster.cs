using System.Diagnostics;
using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Replicas;

/// <summary>The processor time of some replicas during a period. All values are seconds.</summary>
internal readonly record struct ProcessorUse(double Elapsed, double Total, double WithoutCompiler);

/// <summary>A growing cluster of replica processes of one build, and its database.</summary>
internal sealed class ReplicaCluster(string build, int services, CancellationToken cancellationToken) : IDisposable
{
    internal const string DatabaseName = "replicas";

    private static readonly TimeSpan FormTimeout = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan SampleInterval = TimeSpan.FromSeconds(2);

    private readonly ClusterDatabase _database = new(DatabaseName);
    private readonly List<ReplicaProcess> _replicas = [];

    internal IReadOnlyList<ReplicaProcess> Replicas => _replicas;

    /// <summary>Starts replicas at once, and waits until each replica has seen all members.</summary>
    /// <exception cref="NodeFailedException">A replica has exited, or the cluster has not formed in time.</exception>
    internal async Task GrowAsync(int size)
    {
        while (_replicas.Count < size)
        {
            _replicas.Add(new(build, _database.ConnectionString, services));
        }

        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(FormTimeout);
        try
        {
            foreach (var replica in _replicas)
            {
                while ((await replica.AskAsync(timeout.Token))?.Members != size)
                {
                    if (_replicas.Exists(other => other.HasExited))
                    {
                        throw CreateExitException();
                    }

                    await Task.Delay(PollInterval, timeout.Token);
                }
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new NodeFailedException(build, $"{size} replicas did not form a cluster in {FormTimeout.TotalSeconds} s");
        }
    }

    /// <summary>Measures the current replicas during an action. Replicas that the action starts are not included.</summary>
    internal async Task<ProcessorUse> MeasureAsync(Func<Task> action)
    {
        var measured = _replicas.ToList();
        var before = await ReadAsync(measured);
        var watch = Stopwatch.StartNew();
        var running = action();
        while (await Task.WhenAny(running, Task.Delay(SampleInterval, CancellationToken.None)) != running)
        {
            measured.ForEach(replica => replica.SampleCompilerSeconds());
        }

        await running;
        var after = await ReadAsync(measured);
        var total = after.Total - before.Total;
        return new(watch.Elapsed.TotalSeconds, total, total - (after.Compiler - before.Compiler));
    }

    /// <summary>Returns the processor time of replicas since their start, in seconds.</summary>
    internal async Task<(double Total, double Compiler)> ReadAsync(List<ReplicaProcess> replicas)
    {
        var (total, compiler) = (0.0, 0.0);
        foreach (var replica in replicas)
        {
            total += (await replica.AskAsync(cancellationToken))?.Seconds ?? throw CreateExitException();
            compiler += replica.SampleCompilerSeconds();
        }

        return (total, compiler);
    }

    public void Dispose()
    {
        _replicas.ForEach(replica => replica.Dispose());
        _database.Dispose();
    }

    private NodeFailedException CreateExitException() => new(build, $"one of {_replicas.Count} replicas has exited");
}
