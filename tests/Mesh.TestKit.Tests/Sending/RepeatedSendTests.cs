using System.Collections.Concurrent;
using Mesh.Keys;
using Mesh.TestKit.Tests.Background;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Sending;

/// <summary>Only a message ID removes a repeated send. A job named "import" sends, and every other job is a receiver.</summary>
public sealed class RepeatedSendTests(ITestOutputHelper output) : ClusterTest(output)
{
    private readonly ConcurrentQueue<string> _received = new();
    private int _attempts;

    [Fact]
    public async Task Retry_SendsAnEqualMessageForALaterPage_DeliversIt()
    {
        var page = 1;
        await using var cluster = await ImportAsync(async (mesh, attempt) =>
        {
            for (; page <= 3; page++)
            {
                FailIf(page == 3 && attempt == 1);
                await mesh.SendAsync(messages => messages.To<IErrands>("total").Send(errands => errands.Run("recount")));
            }
        });

        await PassAsync(cluster, TimeSpan.FromMinutes(1));

        Assert.Equal(3, _received.Count);
    }

    [Fact]
    public async Task Retry_EnqueuesAnEqualJobForAnotherRow_DeliversIt()
    {
        await using var cluster = await ImportAsync(async (mesh, attempt) =>
        {
            await mesh.EnqueueAsync<IErrands>(errands => errands.Run("5 euros received"));
            FailIf(attempt == 1);
        });

        await PassAsync(cluster, TimeSpan.FromMinutes(1));

        Assert.Equal(2, _received.Count);
    }

    [Theory]
    [InlineData(3, 1)]
    [InlineData(30 * 24, 1)] // longer than inbox-retention
    [InlineData(30 * 24, 2)]
    public async Task Job_HasAnIdAndLaterTriesAskToWaitBeforeTheSend_RunsOnce(int hours, int waits)
    {
        await using var cluster = await ImportAsync(async (mesh, attempt) =>
        {
            if (attempt > 1 && attempt <= 1 + waits)
            {
                throw MeshException.RetryLater(TimeSpan.FromHours(hours), "The supplier answers 429.");
            }

            await mesh.SendAsync(messages => messages.Enqueue<IErrands>(errands => errands.Run("imported")), new() { MessageId = "import/1" });
            FailIf(attempt == 1);
        });
        await PassAsync(cluster, TimeSpan.FromMinutes(1));

        for (var wait = 0; wait < waits; wait++)
        {
            await PassAsync(cluster, TimeSpan.FromHours(hours * 0.9));
            await cluster.Nodes[0].Services.GetRequiredService<StoreConnection>().Store.Inbox.RemoveExpiredAsync(Clock.GetUtcNow());
            await PassAsync(cluster, TimeSpan.FromHours(hours * 0.3));
        }

        Assert.Equal(2 + waits, _attempts);
        Assert.Equal(["imported"], _received);
    }

    [Fact]
    public async Task Attempt_FailsAfterMoreIdsThanAreStored_Warns()
    {
        await using var cluster = await ImportAsync(async (mesh, _) =>
        {
            await mesh.SendAsync(
                messages => Enumerable.Range(0, 1_001).ToList().ForEach(row => messages.Enqueue<IErrands>(errands => errands.Run($"{row}"))),
                new() { MessageId = "import/1" });
            FailIf(true);
        });

        Assert.True(IsLogged("Send IDs may expire", "mesh.state.inbox-retention"));
    }

    private static void FailIf(bool fails)
    {
        if (fails)
        {
            throw new IOException("The supplier is slow.");
        }
    }

    /// <summary>Starts a cluster, and runs the first attempt of the import.</summary>
    private async Task<MeshTestCluster> ImportAsync(Func<IMesh, int, Task> import)
    {
        var cluster = await StartAsync(mesh => mesh.AddService<IErrands, ErrandsService>());
        Work.Run = (job, _) =>
        {
            if (job == "import")
            {
                return import(cluster.Nodes[0].Services.GetRequiredService<IMesh>(), ++_attempts);
            }

            _received.Enqueue(job);
            return Task.CompletedTask;
        };
        await cluster.SendAsync(messages => messages.Enqueue<IErrands>(errands => errands.Run("import")));
        await cluster.Settle();
        return cluster;
    }

    private Task PassAsync(MeshTestCluster cluster, TimeSpan time)
    {
        Clock.Advance(time);
        return cluster.Settle();
    }
}
