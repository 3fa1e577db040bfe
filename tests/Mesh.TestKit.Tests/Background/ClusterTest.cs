using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

/// <summary>Starts clusters whose clock and log the test can use.</summary>
public abstract class ClusterTest(ITestOutputHelper output)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    protected FakeTimeProvider Clock { get; } = new();

    protected JobWork Work { get; } = new();

    protected ConcurrentQueue<string> Log { get; } = new();

    protected static Task WaitUntilAsync(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string text = "") =>
        WaitUntilAsync(() => Task.FromResult(condition()), text);

    protected static Task WaitUntilAsync(Func<Task<bool>> condition, [CallerArgumentExpression(nameof(condition))] string text = "") =>
        Eventually.Async(condition, () => $"this is not true: {text}", Timeout);

    /// <summary>Moves the clock in steps until a condition holds.</summary>
    protected Task AdvanceUntilAsync(TimeSpan step, Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string text = "") =>
        WaitUntilAsync(
            () =>
            {
                if (condition())
                {
                    return true;
                }

                Clock.Advance(step);
                return false;
            },
            text);

    protected bool IsLogged(params string[] parts) => Log.Any(line => Mentions.Has(line, parts));

    protected Task<MeshTestCluster> StartJobsAsync(Action<ServiceSettings> settings, string hocon = "") =>
        StartAsync(mesh => mesh.AddService<IJobs, JobsService>(settings), hocon);

    protected Task<MeshTestCluster> StartAsync(Action<MeshBuilder> configure, string hocon = "", int nodes = 1, TimeSpan? timeout = null) =>
        MeshTestCluster.StartAsync(nodes, Clock, configure, new()
        {
            Hocon = hocon,
            Services = services => services.AddSingleton(Work),
            Timeout = timeout ?? Timeout,
            Log = line =>
            {
                Log.Enqueue(line);
                output.WriteLine(line);
            },
        });
}
