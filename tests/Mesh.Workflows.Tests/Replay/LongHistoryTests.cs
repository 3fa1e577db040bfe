using Mesh.Tests.Support;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class LongHistoryTests(ITestOutputHelper output) : WorkflowTest(output)
{
    /// <summary>Thousands of steps run one after the other, and on a busy machine each of them waits for a processor.</summary>
    protected override TimeSpan RunTimeout => TimeSpan.FromMinutes(9);

    [Fact]
    public async Task Loop_OfTenThousandRoundsWithAKill_LeavesOneEntry()
    {
        await StartAsync(
            async run => $"{await run.Context.LoopAsync("count", 0, count => count < 10_000, async (round, count) =>
            {
                await (count == 5_000 ? round.SleepAsync("pause", Day) : Task.CompletedTask);
                return await round.StepAsync("add", _ => count + 1);
            })}",
            nodes: 2,
            hocon: "mesh.workflows.always-replay = off");
        await WaitForStatusAsync(status => status.Open is [{ Kind: WorkflowOperationKind.Sleep }]);

        await Cluster.KillOwnerOf<IJob>(Key);

        Assert.Equal("10000", await CompleteAsync());
        Assert.Equal(["start", "count"], await ReadHistoryAsync());
    }

    [Fact]
    public async Task History_OfTwoThousandStepsOfOneKilobyte_StaysOutOfTheStateAndIsReplayed()
    {
        await StartAsync(
            async run =>
            {
                var length = 0;
                for (var index = 0; index < 2_000; index++)
                {
                    length += (await run.Context.StepAsync($"item {index}", _ => new string('x', 1_000))).Length;
                }

                await run.Context.SleepAsync("pause", Day);
                return $"{length}";
            },
            nodes: 2,
            hocon: "mesh.workflows.always-replay = off");
        await WaitForStatusAsync(status => status.Open is [{ Kind: WorkflowOperationKind.Sleep }]);

        await Cluster.KillOwnerOf<IJob>(Key);

        Assert.InRange(Cluster.Database.Tables.Read(new("job", Key))!.Stored.State!.Length, 1, 1_000);
        Assert.Equal("2000000", await CompleteAsync());
        Assert.InRange((await Job.GetHistoryAsync(limit: 1_000)).Count, 100, 300);
    }

    [Fact]
    public async Task Messages_InBatchesWithAWaitBetweenThem_AreAllSent()
    {
        await StartAsync(async run =>
        {
            foreach (var batch in Enumerable.Range(0, 8_000).Chunk(4_000))
            {
                Array.ForEach(batch, index => run.Context.To<IStock>("tea").Send($"reserve {index}", stock => stock.Reserve(1)));
                await run.Context.SleepAsync($"pause {batch[0]}", TimeSpan.Zero);
            }

            return "done";
        });

        Assert.Equal("done", await Job.GetResultAsync().WaitAsync(Timeout));
        await Eventually.Async(async () => (await Cluster.Get<IStock>("tea").Read()).Reserved == 8_000, () => "messages are missing", Timeout);
    }

    [Fact]
    public async Task Steps_BeyondTheCapacityOfTheNode_WaitInTheStoreAndAllRun()
    {
        var gate = new TaskCompletionSource();
        await StartClusterAsync(
            async run =>
            {
                await Task.WhenAll(Enumerable.Range(0, 600).Select(index => run.Context.StepAsync($"item {index}", _ => gate.Task)));
                return "done";
            },
            hocon: "mesh.workflows { steps = 100, always-replay = off }");
        await Cluster.Get<IJob>("first").StartAsync("input");
        await Job.StartAsync("input");

        Assert.Equal((100, 600), (Operations.ActiveSteps, (await Job.GetStatusAsync()).Open.Count(open => !open.IsRunning)));
        gate.SetResult();

        Assert.Equal("done", await CompleteAsync());
    }
}
