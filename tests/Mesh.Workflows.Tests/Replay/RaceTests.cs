using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class RaceTests(ITestOutputHelper output) : WorkflowTest(output)
{
    [Theory]
    [InlineData(true, "0 then approval")]
    [InlineData(false, "1 then payment")]
    public async Task Race_WithBothSignalsQueued_TakesOnlyTheOlder(bool paysFirst, string expected)
    {
        await StartAsync(async run =>
        {
            var context = run.Context;
            await context.SleepAsync("busy", Day);
            var winner = await context.RaceAsync(
                [token => context.ReceiveAsync<Payment>("a", token), token => context.ReceiveAsync<Approval>("b", token)]);
            var payment = await context.ReceiveAsync<Payment>("c", TimeSpan.Zero);
            var approval = await context.ReceiveAsync<Approval>("d", TimeSpan.Zero);
            return $"{winner.Index} then {(payment is null ? "" : "payment")}{(approval is null ? "" : "approval")}";
        });

        await (paysFirst ? Job.Pay(new(1)).AsTask() : Job.Approve(new()));
        await (paysFirst ? Job.Approve(new()) : Job.Pay(new(1)).AsTask());

        Assert.Equal(expected, await CompleteAsync());
        Assert.Equal(0, CountInspections());
    }

    [Fact]
    public async Task Helper_ThatLosesWithoutItsToken_LeavesTheSignalForTheNextRace()
    {
        await StartAsync(async run =>
        {
            for (var day = 0; ; day++)
            {
                var winner = await run.Context.RaceAsync(
                    [_ => GetNoteAsync(day), _ => run.Context.SleepAsync($"day {day}", Day, CancellationToken.None)]);
                if (winner.TryGetResult(out string? note))
                {
                    return $"{note} on day {day}";
                }

                await run.Context.SleepAsync($"remind {day}", Day);
            }

            async Task<string> GetNoteAsync(int day) =>
                (await run.Context.ReceiveAsync<Payment>($"payment {day}")).Note.ToUpperInvariant();
        });
        await Cluster.RunFor(Job, 1.5 * Day);

        await Job.Pay(new(1, "paid"));

        Assert.Equal("PAID on day 1", await CompleteAsync());
        Assert.Equal(0, CountInspections());
    }

    [Fact]
    public async Task WhenAny_WithAReceive_IsInspected()
    {
        await StartAsync(async run =>
            $"{(await Task.WhenAny(run.Context.ReceiveAsync<Payment>("payment"), run.Context.SleepAsync("day", Day))).Status}");

        await CompleteAsync();

        Assert.NotEqual(0, CountInspections());
    }

    [Fact]
    public async Task Race_WhoseLoserCompensates_ReturnsAfterTheCompensation()
    {
        await StartAsync(async run =>
        {
            var winner = await run.Context.RaceAsync([BookAsync, token => run.Context.SleepAsync("deadline", Day, token)]);
            await Step(run.Context, "after");
            return $"{winner.Index}";

            async Task BookAsync(CancellationToken token)
            {
                try
                {
                    await run.Context.RaceAsync([inner => run.Context.ReceiveAsync<Payment>("payment", inner)], CancellationToken.None);
                }
                catch (OperationCanceledException)
                {
                    await Step(run.Context, "refund");
                    await Step(run.Context, "release");
                }
            }
        });

        Assert.Equal("1", await CompleteAsync());
        Assert.Equal(["refund", "release", "after"], Effects);
    }

    [Fact]
    public async Task Race_AgainstARunningStep_CancelsTheStep()
    {
        var entered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await StartAsync(async run => $"{(await run.Context.RaceAsync(
            [end => run.Context.StepAsync("work", WorkAsync, end), end => run.Context.ReceiveAsync<Approval>("stop", end)])).Index}");
        await entered.Task.WaitAsync(Timeout);

        await Job.Approve(new());

        Assert.Equal("1", await CompleteAsync());
        Assert.Equal("cancelled", (await Job.GetHistoryAsync()).Single(entry => entry.Name == "work").Error?.Code);

        Task WorkAsync(StepContext step)
        {
            entered.TrySetResult();
            return new TaskCompletionSource().Task.WaitAsync(step.CancellationToken);
        }
    }

    [Fact]
    public async Task Race_WithALoopAsContender_SurvivesADeployment()
    {
        await StartAsync(RunAsync);
        await Job.Pay(new(1));
        await Job.Approve(new());
        await Job.Pay(new(2));
        await DeployAsync<SecondBuild>(RunAsync);

        Assert.Equal("1 2", await CompleteAsync());
        Assert.Empty((await Job.GetStatusAsync()).UnhandledSignals);

        static async Task<string> RunAsync(Run run)
        {
            var winner = await run.Context.RaceAsync(
            [
                token => run.Context.LoopAsync(
                    "payments", 0, _ => true, async (round, sum) => sum + (await round.ReceiveAsync<Payment>("payment", token)).Cents),
                token => run.Context.ReceiveAsync<Approval>("close", token),
            ]);
            await run.Context.SleepAsync("pause", Day);
            return $"{winner.Index} {(await run.Context.ReceiveAsync<Payment>("late")).Cents}";
        }
    }

    [Fact]
    public async Task Race_WhoseWinnerFails_Throws()
    {
        await StartAsync(async run => $"{await run.Context.RaceAsync(
            [token => run.Context.SleepAsync("day", Day, token), _ => throw MeshException.Refused("closed", "The shop is closed.")])}");

        Assert.Equal("closed", (await Cluster.RunToEnd(Job)).Error?.Code);
    }

    [Fact]
    public async Task Winner_WithoutAResult_HasNoBoolean()
    {
        await StartAsync(async run =>
        {
            var context = run.Context;
            RaceWinner[] winners =
            [
                await context.RaceAsync([end => context.SleepAsync("sleep", Day, end)]),
                await context.RaceAsync([end => context.SleepUntilAsync("until", context.Now, end)]),
                await context.RaceAsync([_ => Step(context, "step")]),
                await context.RaceAsync([_ => context.To<IStock>("tea").CallAsync("call", stock => new(stock.SetOutOfOrder(false)))]),
                await context.RaceAsync([end => context.StepAsync("check", _ => false, end)]),
            ];
            return string.Join(' ', winners.Select(winner => winner.TryGetResult(out bool result) ? $"{result}" : "none"));
        });

        Assert.Equal("none none none none False", await CompleteAsync());
    }

    [Fact]
    public async Task WhenAny_InsideAContender_LeavesTheSignalForALaterReceive()
    {
        await StartAsync(async run =>
        {
            var winner = await run.Context.RaceAsync([_ => RemindAsync(), end => run.Context.SleepAsync("month", 30 * Day, end)]);
            return winner.TryGetResult(out Payment? payment) ? payment.Note : "expired";

            async Task<Payment> RemindAsync()
            {
                await Task.WhenAny(run.Context.ReceiveAsync<Payment>("early"), run.Context.SleepAsync("day", Day));
                await run.Context.SleepAsync("remind", Day);
                return await run.Context.ReceiveAsync<Payment>("late");
            }
        });
        await Cluster.RunFor(Job, 1.5 * Day);

        await Job.Pay(new(1, "paid"));

        Assert.Equal("paid", await CompleteAsync());
        Assert.Empty((await Job.GetStatusAsync()).UnhandledSignals);
    }

    [Fact]
    public async Task Loser_WhoseStepSucceedsAfterTheWinner_IsListedAndLogged()
    {
        await RaceAgainstAChargeAsync(() => "receipt");

        Assert.Equal("1, also 0: receipt", await CompleteAsync());
        await WaitUntilAsync(() => IsLogged("Race loser completed", "'charge'", $"'{Key}'"));
    }

    [Fact]
    public async Task Loser_WhoseStepFailsAfterTheWinner_FailsTheRace()
    {
        await RaceAgainstAChargeAsync(() => throw MeshException.Refused("declined", "The card was declined."));

        var status = await Cluster.RunToEnd(Job);

        Assert.Equal("declined", status.Error?.Code);
        Assert.Equal("stop", Assert.Single(status.UnhandledSignals).Receive);
    }

    [Fact]
    public async Task Race_OfACancelledInstance_Throws()
    {
        await StartAsync(async run => $"{await run.Context.RaceAsync([end => run.Context.ReceiveAsync<Payment>("a", end)], run.Token)}");

        await Job.CancelAsync();

        Assert.Equal(WorkflowPhase.Cancelled, (await Cluster.RunToEnd(Job)).Phase);
    }

    [Fact]
    public async Task Race_CanceledWhileContendersIgnoreTheToken_Throws()
    {
        await StartAsync(async run =>
            $"{await run.Context.RaceAsync([_ => run.Context.ReceiveAsync<Payment>("a", CancellationToken.None)], run.Token)}");

        await Job.CancelAsync();

        Assert.Equal(WorkflowPhase.Cancelled, (await SettleAsync()).Phase);
    }

    [Fact]
    public async Task Race_ThatHasLostWhenAny_ReportsItsSignal()
    {
        await StartAsync(async run =>
        {
            var context = run.Context;
            await Task.WhenAny(context.RaceAsync([end => context.ReceiveAsync<Payment>("a", end)]), context.SleepAsync("day", Day));
            await context.SleepAsync("remind", Day);
            return "expired";
        });
        await Cluster.RunFor(Job, 1.5 * Day);

        await Job.Pay(new(1));

        Assert.Equal("a", Assert.Single((await Cluster.RunToEnd(Job)).UnhandledSignals).Receive);
    }

    [Fact]
    public async Task Race_JoinedByWhenAll_ReportsNoSignal()
    {
        await StartAsync(async run =>
        {
            var context = run.Context;
            await Task.WhenAll(context.RaceAsync([end => context.ReceiveAsync<Payment>("a", end)]), context.SleepAsync("day", Day));
            return "paid";
        });

        await Job.Pay(new(1));

        Assert.Empty((await Cluster.RunToEnd(Job)).UnhandledSignals);
    }

    [Fact]
    public async Task Loser_ThatSleepsInItsCompensation_IsLogged()
    {
        await StartAsync(async run =>
        {
            return $"{(await run.Context.RaceAsync([BookAsync, end => run.Context.SleepAsync("deadline", Day, end)])).Index}";

            async Task BookAsync(CancellationToken token)
            {
                try
                {
                    await run.Context.ReceiveAsync<Payment>("payment", token);
                }
                catch (OperationCanceledException)
                {
                    await run.Context.SleepAsync("settle", Day, CancellationToken.None);
                }
            }
        });

        Assert.Equal("1", await CompleteAsync());
        await WaitUntilAsync(() => IsLogged("Wait canceled after a race", "'settle'", $"'{Key}'"));
    }

    [Fact]
    public async Task TryGetResult_AsyncLambdaHasDroppedTheResult_Blocks()
    {
        await StartAsync(async run =>
        {
            var winner = await run.Context.RaceAsync([async end => await run.Context.ReceiveAsync<Payment>("payment", end)]);
            return winner.TryGetResult(out Payment? _) ? "paid" : "unpaid";
        });

        await Job.Pay(new(1));

        AssertBlocked(await SettleAsync(), "workflow-threw");
    }

    [Fact]
    public async Task TryGetResult_WithABaseType_ReturnsOnlyRealResults()
    {
        await StartAsync(async run =>
        {
            var context = run.Context;
            RaceWinner[] winners =
            [
                await context.RaceAsync([end => context.StepAsync("text", _ => "done", end)]),
                await context.RaceAsync([end => context.SleepAsync("sleep", Day, end)]),
                await context.RaceAsync([async end => await context.SleepAsync("lambda", Day, end)]),
            ];
            return string.Join(' ', winners.Select(winner => winner.TryGetResult(out object? result) ? $"{result}" : "none"));
        });

        Assert.Equal("done none none", await CompleteAsync());
    }

    [Fact]
    public async Task Race_WithoutContenders_Blocks()
    {
        await StartAsync(async run => $"{await run.Context.RaceAsync([])}");

        AssertBlocked(await SettleAsync(), "invalid-operation", "at least one contender");
    }

    /// <summary>Lets a signal win while a step is running, and then lets the step end.</summary>
    private async Task RaceAgainstAChargeAsync(Func<string> charge)
    {
        var entered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var lost = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await StartAsync(async run =>
        {
            var winner = await run.Context.RaceAsync(
                [end => run.Context.StepAsync("charge", ChargeAsync, end), end => run.Context.ReceiveAsync<Approval>("stop", end)]);
            var late = winner.AlsoCompleted.Single();
            return $"{winner.Index}, also {late.Index}: {(late.TryGetResult(out string? receipt) ? receipt : "")}";
        });
        await entered.Task.WaitAsync(Timeout);
        await Job.Approve(new());
        lost.SetResult();

        async Task<string> ChargeAsync(StepContext step)
        {
            entered.TrySetResult();
            await lost.Task;
            return charge();
        }
    }

    private long CountInspections() => Cluster.Nodes[0].Services.GetServices<WorkflowEngine>().Single().Monitor.Inspections;
}
