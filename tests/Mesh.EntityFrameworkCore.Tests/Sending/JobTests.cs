using System.Collections.Concurrent;
using Mesh.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.EntityFrameworkCore.Tests.Sending;

/// <summary>The keys of jobs, and what a job leaves behind.</summary>
public sealed class JobTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly FakeTimeProvider _clock = new();
    private readonly ConcurrentQueue<(string Key, int Number)> _runs = new();
    private Func<int, IMesh, Task> _run = (_, _) => Task.CompletedTask;

    [MeshService("chores")]
    public interface IChores
    {
        Task Run(int number, CancellationToken cancellationToken = default);

        ValueTask<int> Count(int number);
    }

    [Fact]
    public async Task EnqueueAsync_EqualJobs_RunConcurrentlyUnderTheirIds()
    {
        var gate = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _run = (_, _) => gate.Task.WaitAsync(Patience);
        await using var cluster = await StartAsync();
        var mesh = GetMesh(cluster);

        string[] ids =
        [
            await mesh.EnqueueAsync<IChores>(chores => chores.Run(1, new(canceled: true))),
            await mesh.EnqueueAsync<IChores>(chores => chores.Run(1)),
            await mesh.EnqueueAsync<IChores>(async chores => await chores.Count(1)),
        ];
        await Eventually.Async(() => Task.FromResult(_runs.Count == 3), () => $"{_runs.Count} jobs have begun", Patience);
        gate.SetResult();

        Assert.Equal(ids.Order(), _runs.Select(run => run.Key).Distinct().Order());
    }

    [Fact]
    public async Task Enqueue_MessageIdIsRepeated_ReturnsTheSameIdsAndRunsEachJobOnce()
    {
        await using var cluster = await StartAsync();

        var (first, repeated, other) = (await SendAsync("a", 1), await SendAsync("a", 1), await SendAsync("b", 3));
        await SendAsync("a", 2); // other arguments make other jobs
        await GetMesh(cluster).SendAsync(
            messages => messages.Enqueue<IChores>(async chores => await chores.Count(4)), new() { MessageId = "a" });
        await cluster.WaitUntilIdleAsync();

        Assert.Equal(first, repeated);
        Assert.Equal(4, first.Union(other).Count());
        Assert.Equal([1, 1, 2, 2, 3, 3, 4], _runs.Select(run => run.Number).Order());

        async Task<string[]> SendAsync(string messageId, int number)
        {
            string[] ids = [];
            await GetMesh(cluster).SendAsync(messages => ids = [Enqueue(messages), Enqueue(messages)], new() { MessageId = messageId });
            return ids;

            string Enqueue(IMessages messages) => messages.Enqueue<IChores>(chores => chores.Run(number));
        }
    }

    [Fact]
    public async Task Jobs_MoreThanTheKeyLimit_LeaveMemoryAndEvictNoOtherKey()
    {
        await using var cluster = await StartAsync(chores => chores.KeyLimit = 40);
        var hosts = cluster.Nodes[0].Services.GetRequiredService<MeshRuntime>().Services;
        var host = hosts.Keyed.Single(keyed => keyed.Definition.Name == "chores");
        Assert.Equal(40, host.KeyLimit);
        await cluster.SendAsync(messages => messages.To<IChores>("kept").Send(chores => chores.Run(0)));

        for (var round = 1; round <= 5; round++)
        {
            await cluster.SendAsync(messages =>
            {
                for (var job = 0; job < 20; job++)
                {
                    messages.Enqueue<IChores>(chores => chores.Run(1));
                }
            });
            await Eventually.Async(
                () => Task.FromResult(_runs.Count == 1 + (20 * round) && GetKeys() is ["kept"]),
                () => $"{_runs.Count} messages have run, and {GetKeys().Length} keys are in memory",
                Patience);
        }

        // A worker deletes a job after its method has run.
        await Eventually.Async(() => Task.FromResult(!cluster.Database.Tables.AllMail.Any()), () => "A job is still stored.", Patience);

        string[] GetKeys() => [.. host.Activations.Keys];
    }

    [Fact]
    public void FakeMessages_Enqueue_RecordsTheJobUnderItsId()
    {
        var fake = new FakeMessages();

        var id = ((IMessages)fake).Enqueue<IChores>(chores => chores.Run(7));

        Assert.Equal(new("chores", id, "run", """{"number":7}"""), Assert.Single(fake.Sent));
    }

    private static IMesh GetMesh(MeshTestCluster cluster) => cluster.Nodes[0].Services.GetRequiredService<IMesh>();

    private Task<MeshTestCluster> StartAsync(Action<ServiceSettings>? configure = null) => MeshTestCluster.StartAsync(
        1,
        _clock,
        mesh => mesh.AddService<IChores, Chores>(chores => configure?.Invoke(chores)),
        new() { Services = services => services.AddSingleton(this) });

    private sealed class Chores(JobTests test, MeshKey key, IMesh mesh) : IChores
    {
        public Task Run(int number, CancellationToken cancellationToken)
        {
            cancellationToken.ThrowIfCancellationRequested();
            test._runs.Enqueue((key.Value, number));
            return test._run(number, mesh);
        }

        public async ValueTask<int> Count(int number)
        {
            await Run(number, CancellationToken.None);
            return number;
        }
    }
}
