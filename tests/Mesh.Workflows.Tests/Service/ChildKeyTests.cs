using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class ChildKeyTests(ITestOutputHelper output) : WorkflowTest(output)
{
    [Fact]
    public async Task NewChild_InALoop_RunsInEachRound()
    {
        await StartAsync(Daily(round => round.NewChild<IJob>()));

        Assert.Equal("3", await CompleteAsync());
        Assert.Equal(3, Effects.Distinct().Count());
        Assert.StartsWith("42/days[0]/backup/", Effects[0], StringComparison.Ordinal);
    }

    [Fact]
    public async Task ChildKey_ThatAnEarlierRoundHasUsed_BlocksUntilTheCodeIsCorrected()
    {
        await StartAsync(Daily(round => round.To<IJob>("42/backup")));

        AssertBlocked(await Cluster.RunFor(Job, 2 * Day), "duplicate-child", "'days[1]/backup'", "'days[0]/backup'", "NewChild");

        await DeployAsync<SecondBuild>(Daily(round => round.NewChild<IJob>()));
        await Operations.ResumeAsync("job", Key, default);
        Assert.Equal("3", await CompleteAsync());
        Assert.Equal(3, Effects.Distinct().Count());
    }

    [Fact]
    public async Task ChildKey_WhoseEarlierInstanceWasDeleted_IsUsedAgain()
    {
        await StartAsync(Daily(round => round.To<IJob>("42/backup"), pauses: 2), hocon: "mesh.workflows.keep-for = 1h");

        Assert.Equal("3", await CompleteAsync());
        Assert.Equal(3, Effects.Length);
    }

    [Fact]
    public async Task Child_ThatTwoOperationsShare_RunsOnceAndIsReported()
    {
        await StartAsync(async run => run.Input == "input"
            ? await run.Context.To<IJob>("setup").RunAsync("first", "work") + await run.Context.To<IJob>("setup").RunAsync("second", "work")
            : await run.Context.StepAsync("count", _ => "x"));

        Assert.Equal("xx", await CompleteAsync());
        await WaitUntilAsync(() => IsLogged("Child workflow shared", "'second'", "'setup'", "'first'"));
    }

    private Script Daily(Func<IWorkflowContext, IWorkflowTarget<IJob>> findChild, int pauses = 1) => async run =>
    {
        if (run.Input == "backup")
        {
            var key = run.Context.Key;
            await run.Context.StepAsync("copy", _ => Record(key));
            return "copied";
        }

        var days = await run.Context.LoopAsync("days", 0, day => day < 3, async (round, day) =>
        {
            await findChild(round).RunAsync("backup", "backup");
            for (var pause = 0; pause < pauses; pause++)
            {
                await round.SleepAsync($"pause {pause}", Day);
            }

            return day + 1;
        });
        return $"{days}";
    };
}
