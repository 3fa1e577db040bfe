using System.Collections.Concurrent;
using Mesh.Configuration;
using Mesh.Persistence;
using Mesh.TestKit.Tests.Background;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Sending;

/// <summary>The setting <c>repeated-sends</c>. A job named "import" sends, and every other job is a receiver.</summary>
public sealed class RepeatedSendTests(ITestOutputHelper output) : ClusterTest(output)
{
    private const string Deliver = "mesh.service-defaults.repeated-sends = deliver";

    private readonly ConcurrentQueue<string> _received = new();
    private int _attempts;

    [Theory]
    [InlineData("", false, 2)]
    [InlineData(Deliver, false, 3)]
    [InlineData("mesh.services.errands.repeated-sends = deliver", false, 3)]
    [InlineData("", true, 3)]
    [InlineData("mesh.services.errands.repeated-sends = unspecified", true, 2)]
    public async Task Retry_SendsAnEqualMessageForALaterPage_IsDeliveredOnlyWithTheChoice(string hocon, bool choosesInCode, int recounts)
    {
        var page = 1;
        await using var cluster = await ImportAsync(hocon, choosesInCode, async (mesh, attempt) =>
        {
            for (; page <= 3; page++)
            {
                FailIf(page == 3 && attempt == 1);
                await mesh.SendAsync(messages => messages.To<IErrands>("total").Send(errands => errands.Run("recount")));
            }
        });

        await PassAsync(cluster, TimeSpan.FromMinutes(1));

        Assert.Equal(recounts, _received.Count);
        Assert.Equal(recounts == 2, IsLogged("Send dropped as a repetition", "repeated-sends = deliver"));
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData(Deliver, 2)]
    public async Task Retry_EnqueuesAnEqualJobForAnotherRow_IsDeliveredOnlyWithTheChoice(string hocon, int mails)
    {
        await using var cluster = await ImportAsync(hocon, choosesInCode: false, async (mesh, attempt) =>
        {
            await mesh.EnqueueAsync<IErrands>(errands => errands.Run("5 euros received"));
            FailIf(attempt == 1);
        });

        await PassAsync(cluster, TimeSpan.FromMinutes(1));

        Assert.Equal(mails, _received.Count);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData(Deliver, false)]
    public async Task Retry_SendsAnotherMessage_WarnsOnlyWithoutTheChoice(string hocon, bool warns)
    {
        await using var cluster = await ImportAsync(hocon, choosesInCode: false, async (mesh, attempt) =>
        {
            await mesh.EnqueueAsync<IErrands>(errands => errands.Run($"mail {attempt}"));
            FailIf(attempt == 1);
        });

        await PassAsync(cluster, TimeSpan.FromMinutes(1));

        Assert.Equal(["mail 1", "mail 2"], _received);
        Assert.Equal(warns, IsLogged("Send may be a repetition", "repeated-sends = deliver"));
    }

    [Theory]
    [InlineData(3, 1)]
    [InlineData(30 * 24, 1)] // longer than inbox-retention
    [InlineData(30 * 24, 2)]
    public async Task Job_HasAnIdAndLaterTriesAskToWaitBeforeTheSend_RunsOnce(int hours, int waits)
    {
        await using var cluster = await ImportAsync(Deliver, choosesInCode: false, async (mesh, attempt) =>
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
        await using var cluster = await ImportAsync(Deliver, choosesInCode: false, async (mesh, _) =>
        {
            await mesh.SendAsync(
                messages => Enumerable.Range(0, 1_001).ToList().ForEach(row => messages.Enqueue<IErrands>(errands => errands.Run($"{row}"))),
                new() { MessageId = "import/1" });
            FailIf(true);
        });

        Assert.True(IsLogged("Send IDs may expire", "mesh.state.inbox-retention"));
    }

    [Theory]
    [InlineData(Deliver, false)]
    [InlineData("mesh.services.errands.repeated-sends = deliver", true)]
    public async Task Setting_NodeHasNoStore_IsReportedUnlessItIsTheDefault(string hocon, bool isReported)
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<IErrands, ErrandsService>(), $"{hocon}\nmesh.state.store = memory");

        Assert.Equal(isReported, IsLogged("Setting has no effect"));
    }

    private static void FailIf(bool fails)
    {
        if (fails)
        {
            throw new IOException("The supplier is slow.");
        }
    }

    /// <summary>Starts a cluster, and runs the first attempt of the import.</summary>
    private async Task<MeshTestCluster> ImportAsync(string hocon, bool choosesInCode, Func<IMesh, int, Task> import)
    {
        var cluster = await StartAsync(
            mesh => mesh.AddService<IErrands, ErrandsService>(errands => errands.RepeatedSends = choosesInCode ? RepeatedSends.Deliver : null),
            $"{CurrentMesh.WithoutLevel}\n{hocon}");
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
