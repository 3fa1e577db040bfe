using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Workflows.Tests.Waits;

public abstract class ChoresTest
{
    /// <summary>The start is between two milliseconds, because stores round due times.</summary>
    protected FakeTimeProvider Clock { get; } = new(new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero).AddTicks(4_321));

    protected Diary Diary { get; } = new();

    protected ConcurrentQueue<string> Log { get; } = new();

    protected Task<MeshTestCluster> StartAsync(string hocon = "", TimeSpan? grace = null) => MeshTestCluster.StartAsync(
        nodes: 2,
        Clock,
        mesh => mesh.AddService<IChores, Chores>().AddService<IErrands, Errands>().AddWorkflow<IRoutine, Routine>(),
        new()
        {
            Hocon = hocon,
            Grace = grace,
            Services = services => services.AddSingleton(Diary),
            Log = Log.Enqueue,
            Timeout = TimeSpan.FromMinutes(3),
        });
}
