using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class LoopTests(ITestOutputHelper output) : WorkflowTest(output)
{
    [Fact]
    public async Task Loop_KeepsOnlyItsCurrentRound()
    {
        await StartAsync(async run => $"{await run.Context.LoopAsync("poll", 0, count => count < 5, PollAsync)}");

        await Cluster.RunFor(Job, 2 * Day);

        Assert.Equal(["start", "poll", "poll[2]/read"], await ReadHistoryAsync());
        Assert.Equal("5", await CompleteAsync());
        Assert.Equal(["start", "poll"], await ReadHistoryAsync());
        Assert.Equal(5, Effects.Length);
    }

    [Fact]
    public async Task Round_WithMoreEntriesThanOneCommitRemoves_IsDiscardedByLaterCommits()
    {
        await StartAsync(async run => $"{await run.Context.LoopAsync("batch", 0, count => count < 2, async (round, count) =>
        {
            for (var index = 0; count == 0 && index < 6_000; index++)
            {
                await round.SleepAsync($"item {index}", TimeSpan.Zero);
            }

            await round.SleepAsync("pause", Day);
            return count + 1;
        })}");

        Assert.Equal("2", await CompleteAsync());
        Assert.Equal(["start", "batch"], await ReadHistoryAsync());
    }

    [Fact]
    public async Task NestedLoops_BesideAnotherBranch_KeepTheirSignalsAndAwaitTheirWork()
    {
        await StartAsync(async run =>
        {
            var approval = run.Context.ReceiveAsync<Approval>("approval");
            var sum = await run.Context.LoopAsync("outer", 0, total => total < 6, async (outer, total) =>
            {
                _ = Step(outer, "not awaited");
                _ = outer.SleepAsync("dropped", 100 * Day);
                return total + await outer.LoopAsync("inner", 0, cents => cents < 3, async (inner, cents) => cents + (await inner.ReceiveAsync<Payment>("payment")).Cents);
            });
            await approval;
            return $"{sum}";
        });

        await Job.Pay(new(1));
        await Job.Approve(new());
        for (var payment = 0; payment < 5; payment++)
        {
            await Job.Pay(new(1));
        }

        Assert.Equal("6", await CompleteAsync());
        Assert.Equal(2, Effects.Length);
        Assert.Equal(["start", "outer", "approval"], await ReadHistoryAsync());
    }

    [Fact]
    public async Task Loop_RunsGuardedNewCodeFromTheNextRoundOn()
    {
        await StartAsync(async run => $"{await run.Context.LoopAsync("poll", 0, count => count < 3, PollAsync)}");
        await Cluster.RunFor(Job, Day);

        await DeployAsync<SecondBuild>(async run => $"{await run.Context.LoopAsync("poll", 0, count => count < 3, async (round, count) =>
        {
            await (round.IsChanged("v2") ? Step(round, "check") : Task.CompletedTask);
            return await PollAsync(round, count);
        })}");

        Assert.Equal("3", await CompleteAsync());
        Assert.Equal(["read", "read", "check", "read"], Effects);
    }

    private async Task<int> PollAsync(IWorkflowContext round, int count)
    {
        await Step(round, "read");
        await round.SleepAsync("pause", Day);
        return count + 1;
    }
}
