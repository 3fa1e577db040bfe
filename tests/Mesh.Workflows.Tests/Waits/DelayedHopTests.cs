using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Workflows.Tests.Waits;

/// <summary>The delays affect the whole process, so these tests run alone. They have almost no grace, so only counting can pass them.</summary>
[CollectionDefinition(nameof(DelayedHopTests), DisableParallelization = true)]
[Collection(nameof(DelayedHopTests))]
public sealed class DelayedHopTests : ChoresTest
{
    [Fact]
    public Task Settle_ChainOfMessages_DeliversTheLast() => RunAsync(seed: 1, async cluster =>
    {
        await cluster.Get<IChores>("a").Relay(5);
        await cluster.Settle();

        Assert.Equal(["arrived"], Diary.Effects);
    });

    [Fact]
    public Task Settle_ReminderIsDue_RunsItAndItsMessage() => RunAsync(seed: 2, async cluster =>
    {
        for (var round = 1; round <= 2; round++)
        {
            await cluster.Get<IChores>("a").Remind(TimeSpan.FromSeconds(round));
            await cluster.Settle();
            Clock.Advance(TimeSpan.FromSeconds(round));
            await cluster.Settle();

            Assert.Equal(round, Diary.Effects.Length);
        }
    });

    [Fact]
    public Task Settle_Jobs_RunsEach() => RunAsync(seed: 3, async cluster =>
    {
        for (var round = 1; round <= 4; round++)
        {
            await cluster.SendAsync(messages => messages.Enqueue<IErrands>(errands => errands.Run("job")));
            await cluster.Settle();

            Assert.Equal(round, Diary.Effects.Length);
        }
    });

    [Fact]
    public Task Settle_CallsFromTheTestsThreadOnANode_RunsEach() => RunAsync(seed: 4, async cluster =>
    {
        var mesh = cluster.Nodes[0].Services.GetRequiredService<IMesh>();
        for (var round = 1; round <= 4; round++)
        {
            var call = mesh.Get<IErrands>($"{round}").Run("call");
            await cluster.Settle();

            Assert.Equal(round, Diary.Effects.Length);
            await call;
        }
    });

    [Fact]
    public Task Settle_Workflow_RunsEachStepThatIsDue() => RunAsync(seed: 5, async cluster =>
    {
        await cluster.Get<IRoutine>("a").StartAsync(TimeSpan.Zero);
        await cluster.Settle();
        Assert.Equal(["first"], Diary.Effects);

        Clock.Advance(TimeSpan.FromHours(25));
        await cluster.Settle();
        Assert.Equal(["first", "second"], Diary.Effects);
    });

    private async Task RunAsync(int seed, Func<MeshTestCluster, Task> test)
    {
        await using var cluster = await StartAsync("mesh.requests.default-deadline = 30s", grace: TimeSpan.FromTicks(1));
        using var delays = new HopDelays(seed);
        await test(cluster);
        Assert.True(delays.Count > 0, "No item was delayed.");
    }
}
