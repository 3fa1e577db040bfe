using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

/// <summary>What a user's test finds by default, and how the test cluster moves its clock.</summary>
public sealed class TestClusterTests(ITestOutputHelper output) : WorkflowTest(output)
{
    [MeshService("reviewer")]
    internal interface IReviewer
    {
        ValueTask Assign(string job);

        ValueTask Answer(string job);
    }

    [Theory]
    [InlineData("off", "30")]
    [InlineData("on", "0")]
    [InlineData("auto", null)]
    public async Task Loop_ThatChangesAnObjectOutsideItsState_IsBlockedByDefault(string alwaysReplay, string? result)
    {
        await StartAsync(
            async run =>
            {
                var total = await BillAsync(run.Context);
                await run.Context.SleepAsync("closing", Day);
                return $"{total.Sum()}";
            },
            hocon: $"mesh.workflows.always-replay = {alwaysReplay}");

        var status = await Cluster.RunFor(Job, 2 * Day);

        Assert.Equal((result, result is null ? "not-deterministic" : null), (status.Result, status.Error?.Code));
    }

    [Fact]
    public async Task Step_ThatWouldSeeOtherValuesAfterAReplay_IsBlockedBeforeItRuns()
    {
        await StartAsync(async run =>
        {
            var amounts = await BillAsync(run.Context);
            await run.Context.StepAsync("report", _ => Record($"{amounts.Sum()}"));
            return "done";
        });

        AssertBlocked(await SettleAsync(), "not-deterministic", "'amounts'", "'report'");
        Assert.Empty(Effects);
    }

    [Theory]
    [InlineData("off", "2")]
    [InlineData("on", "1")]
    [InlineData("auto", null)]
    public async Task Retry_ThatSeesWhatItsFailedAttemptHasChanged_IsBlockedByDefault(string alwaysReplay, string? result)
    {
        await StartAsync(
            run =>
            {
                var rows = new List<string>();
                return run.Context.StepAsync("save", step =>
                {
                    rows.Add("row");
                    return step.Attempt == 1 ? throw new IOException() : $"{rows.Count}";
                });
            },
            hocon: $"mesh.workflows.always-replay = {alwaysReplay}");

        var status = await Cluster.RunFor(Job, TimeSpan.FromMinutes(5));

        Assert.Equal((result, result is null ? "not-deterministic" : null), (status.Result, status.Error?.Code));
    }

    [Theory]
    [InlineData("workflow")]
    [InlineData("reminder")]
    public async Task RunToEnd_WhileOtherWorkIsDueEarlier_StopsTheClockThere(string reviewer)
    {
        var began = Clock.GetUtcNow();
        Configure = mesh => mesh.AddService<IReviewer, Reviewer>();
        await StartAsync(async run =>
        {
            if (run.Input == "review")
            {
                await run.Context.SleepAsync("queue", TimeSpan.FromHours(1));
                await run.Context.StepAsync("read", step => Task.Delay(TimeSpan.FromSeconds(2), run.Clock, step.CancellationToken));
                await run.Context.SleepUntilAsync("check", began.AddHours(2));
                run.Context.To<IJob>(Key).Send("answer", job => job.Approve(new(), default));
                return "reviewed";
            }

            if (reviewer == "workflow")
            {
                run.Context.NewChild<IJob>().Send("review", job => job.StartAsync("review"));
            }
            else
            {
                run.Context.To<IReviewer>("anna").Send("review", service => service.Assign(Key));
            }

            return await run.Context.ReceiveAsync<Approval>("approval", 3 * Day) is null ? "timed out" : "approved";
        });

        Assert.Equal("approved", await CompleteAsync());
        Assert.Equal(began.AddHours(2), Clock.GetUtcNow());
    }

    private static async Task<List<int>> BillAsync(IWorkflowContext context)
    {
        var amounts = new List<int>();
        await context.LoopAsync("months", 0, month => month < 3, async (round, month) =>
        {
            amounts.Add(await round.StepAsync("bill", static _ => 10));
            return month + 1;
        });
        return amounts;
    }

    internal sealed class Reviewer(IReminders<IReviewer> reminders, IMessages messages) : IReviewer
    {
        public ValueTask Assign(string job)
        {
            reminders.Set("answer", TimeSpan.FromHours(2), reviewer => reviewer.Answer(job));
            return default;
        }

        public ValueTask Answer(string job)
        {
            messages.To<IJob>(job).Send(workflow => new ValueTask(workflow.Approve(new(), default)));
            return default;
        }
    }
}
