using System.Diagnostics.CodeAnalysis;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

/// <summary>What a workflow and its operators learn of the work in a race.</summary>
public sealed class RaceResultTests(ITestOutputHelper output) : BackgroundWorkTest(output)
{
    private readonly TaskCompletionSource _entered = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Fact]
    public async Task AsyncLambda_BesideContendersOfTheSameAndOfNoType_KeepsItsOwnResultAcrossADeployment()
    {
        await StartAsync(RunAsync);
        await SettleAsync();
        await DeployAsync<SecondBuild>(RunAsync);

        Assert.Equal("OFFER", await CompleteAsync());

        static async Task<string> RunAsync(Run run)
        {
            var winner = await run.Context.RaceAsync(new RaceContenders
            {
                async token => (await run.Context.StepAsync("ask", _ => "offer", token)).ToUpperInvariant(),
                token => TimeOutAsync(run.Context, token),
                token => run.Context.SleepAsync("month", 30 * Day, token),
            });
            await run.Context.SleepAsync("pause", Day);
            return winner.TryGetResult(out string? result) ? result : "no result";
        }
    }

    [Fact]
    public async Task AsyncLambda_WithABlockInALoop_KeepsItsResult()
    {
        await StartAsync(run => run.Context.LoopAsync("rounds", "", text => text.Length < 3, async (round, text) =>
        {
            var winner = await round.RaceAsync(new RaceContenders
            {
                async token =>
                {
                    await round.StepAsync("ask", _ => "y", token);
                    return "x";
                },
            });
            await round.SleepAsync("pause", Day);
            return text + (winner.TryGetResult(out string? result) ? result : "-");
        }));

        Assert.Equal("xxx", await CompleteAsync());
        Assert.Equal(["start", "rounds"], await ReadHistoryAsync());
    }

    [Fact]
    public async Task AsyncLambda_InACollectionExpression_DropsItsResultAndIsLogged()
    {
        await StartAsync(async run =>
        {
            var winner = await run.Context.RaceAsync(
                [async token => await run.Context.StepAsync("ask", _ => "offer", token), token => TimeOutAsync(run.Context, token)]);
            return winner.TryGetResult(out string? result) ? result : "no result";
        });

        Assert.Equal("no result", await CompleteAsync());
        await WaitUntilAsync(() => IsLogged("Race result not delivered", "'ask'"));
    }

    [Theory]
    [InlineData("first")]
    [InlineData("last")]
    [InlineData("lambda")]
    [InlineData("nested")]
    public async Task CanceledRace_WhoseStepSucceeds_ThrowsWithThatResult(string form)
    {
        var status = await CancelDuringTheChargeAsync(async run =>
        {
            var context = run.Context;
            var charge = await RaceAsync(
                form switch
                {
                    "first" => new RaceContenders { BeginCharge, BeginSleep },
                    "last" => [BeginSleep, BeginCharge],
                    "lambda" => new RaceContenders { async token => await BeginCharge(token), BeginSleep },
                    _ => [token => RaceAsync([BeginCharge, BeginSleep], token), token => TimeOutAsync(context, token)],
                },
                run.Token);
            await Step(context, $"refund {charge}");
            await context.SleepAsync("pack", Day, run.Token);
            return "shipped";

            Task<string> BeginCharge(CancellationToken token) => context.StepAsync("charge", _ => ChargeAsync(), token);

            Task BeginSleep(CancellationToken token) => context.SleepAsync("day", Day, token);

            async Task<string> RaceAsync(RaceContenders contenders, CancellationToken token)
            {
                try
                {
                    await context.RaceAsync(contenders, token);
                    return "not canceled";
                }
                catch (RaceCanceledException canceled)
                {
                    return canceled.Completed.Single().TryGetResult(out string? result) ? result : "nothing";
                }
            }
        });

        Assert.Equal((WorkflowPhase.Cancelled, "refund charge-1"), (status.Phase, Assert.Single(Effects)));
    }

    [Fact]
    public async Task CanceledRace_WhoseStepSucceeds_StillReachesACatchOfTheCancellation()
    {
        var status = await CancelDuringTheChargeAsync(async run =>
        {
            var context = run.Context;
            try
            {
                await context.RaceAsync(
                    [token => context.StepAsync("charge", _ => ChargeAsync(), token), token => context.SleepAsync("day", Day, token)], run.Token);
                return "paid";
            }
            catch (TaskCanceledException)
            {
                await Step(context, "void");
                throw;
            }
        });

        Assert.Equal((WorkflowPhase.Cancelled, "void"), (status.Phase, Assert.Single(Effects)));
    }

    [Fact]
    public async Task CanceledRace_WhoseContendersCompensateAndReturn_Throws()
    {
        var status = await CancelDuringTheChargeAsync(async run =>
        {
            var context = run.Context;
            await context.RaceAsync([PayAsync, BookAsync, token => context.SleepAsync("day", Day, token)], run.Token);
            return "shipped";

            async Task PayAsync(CancellationToken token)
            {
                await context.StepAsync("charge", _ => ChargeAsync(), token);
                try
                {
                    await context.SleepAsync("pack", Day, token);
                }
                catch (OperationCanceledException)
                {
                    await Step(context, "refund");
                }
            }

            async Task<bool> BookAsync(CancellationToken token)
            {
                try
                {
                    await context.SleepAsync("confirmation", Day, token);
                    return true;
                }
                catch (OperationCanceledException)
                {
                    await Step(context, "release");
                    return false;
                }
            }
        });

        Assert.Equal(WorkflowPhase.Cancelled, status.Phase);
        Assert.Equal(["refund", "release"], Effects.Order());
    }

    [Fact]
    public async Task Race_WhoseLoserFailsAfterAResult_LogsThatResult()
    {
        await StartAsync(async run =>
        {
            await run.Context.RaceAsync([token => run.Context.StepAsync("ask", _ => "offer", token), FailAsync]);
            return "ended";

            async Task FailAsync(CancellationToken token)
            {
                try
                {
                    await run.Context.SleepAsync("day", Day, token);
                }
                catch (OperationCanceledException)
                {
                    throw MeshException.Refused("closed", "The shop is closed.");
                }
            }
        });

        Assert.Equal("closed", (await Cluster.RunToEnd(Job)).Error?.Code);
        await WaitUntilAsync(() => IsLogged("Race result not delivered", "'ask'"));
    }

    [Fact]
    public async Task Race_ThatWaitsForALosingCall_ShowsThatInItsStatus()
    {
        await StartClusterAsync(async run =>
        {
            var winner = await run.Context.RaceAsync([_ => SendMailAsync(run.Context), token => run.Context.SleepAsync("day", Day, token)]);
            return $"{winner.Index}";
        });
        await Cluster.PauseAsync(PauseTarget.Service("post"));
        await Job.StartAsync("input");
        Assert.DoesNotContain((await SettleAsync()).Open, open => open.DelaysRace);

        var waiting = Assert.Single((await Cluster.RunFor(Job, 3 * Day)).Open);

        Assert.Equal(("mail", true), (waiting.Name, waiting.DelaysRace));
        var cells = WorkflowOutput.DescribeStatus(new() { Open = [waiting] }).Parts.SelectMany(part => part.Row ?? []);
        Assert.Contains(cells, cell => cell.Text == "running; a decided race waits for it");
        await Cluster.ResumeAsync(PauseTarget.Service("post"));
        Assert.Equal("1", await CompleteAsync());
    }

    [Fact]
    public async Task DeadlineRecipe_CompensationSleeps_FinishesTheCompensation()
    {
        await StartAsync(run => RunWithDeadlineAsync(run.Context, BookAsync, run.Token));

        Assert.Equal("too late", await CompleteAsync());
        Assert.Equal(["book", "escalate", "release"], Effects);

        async Task<string> BookAsync(IWorkflowContext context, CancellationToken token)
        {
            await Step(context, "book");
            try
            {
                await context.SleepAsync("confirmation", Day, token);
                return "booked";
            }
            catch (OperationCanceledException)
            {
                await context.SleepAsync("settle", TimeSpan.FromSeconds(30), CancellationToken.None);
                await Step(context, "release");
                throw;
            }
        }
    }

    [Fact]
    public async Task DeadlineRecipe_CalledServiceIsPaused_EscalatesInTimeAndGetsTheResultLater()
    {
        await StartClusterAsync(run => RunWithDeadlineAsync(run.Context, (context, _) => SendMailAsync(context), run.Token));
        await Cluster.PauseAsync(PauseTarget.Service("post"));
        await Job.StartAsync("input");

        await Cluster.RunFor(Job, TimeSpan.FromHours(1));

        Assert.Equal(["escalate"], Effects);
        await Cluster.ResumeAsync(PauseTarget.Service("post"));
        Assert.Equal("sent", await CompleteAsync());
    }

    [Fact]
    public async Task DeadlineRecipe_WorkEndsInTime_DoesNotEscalate()
    {
        await StartAsync(run => RunWithDeadlineAsync(run.Context, (context, _) => SendMailAsync(context), run.Token));

        Assert.Equal("sent", await CompleteAsync());
        Assert.Empty(Effects);
    }

    [Fact]
    public async Task DeadlineRecipe_InstanceIsCanceled_EndsAsCanceled()
    {
        await StartAsync(run => RunWithDeadlineAsync(run.Context, (context, token) => TimeOutAsync(context, token), run.Token));

        await Job.CancelAsync();

        Assert.Equal(WorkflowPhase.Cancelled, (await Cluster.RunToEnd(Job)).Phase);
        Assert.Empty(Effects);
    }

    private static async Task<string> TimeOutAsync(IWorkflowContext context, CancellationToken token)
    {
        await context.SleepAsync("timeout", Day, token);
        return "timeout";
    }

    private static async Task<string> SendMailAsync(IWorkflowContext context)
    {
        await context.To<IPost>("a").CallAsync("mail", post => post.Deliver("letter"));
        return "sent";
    }

    [SuppressMessage("Performance", "CA1849", Justification = "CancelAsync would use another thread.")]
    private async Task<string> RunWithDeadlineAsync(
        IWorkflowContext context, Func<IWorkflowContext, CancellationToken, Task<string>> bookAsync, CancellationToken cancellationToken)
    {
        Action escalate = () => Record("escalate");

        // recipe: docs/guides/workflows.md
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var booking = bookAsync(context, stop.Token);
        var deadline = context.SleepAsync("deadline", TimeSpan.FromMinutes(1), stop.Token);
        await Task.WhenAny(booking, deadline);
        stop.Cancel();   // ends the sleep, or asks the booking to stop
        if (deadline.IsCompletedSuccessfully)
        {
            await context.StepAsync("escalate", _ => escalate(), CancellationToken.None);
        }

        string outcome;
        try
        {
            outcome = await booking;   // waits for its result, or for the end of its compensation
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            outcome = "too late";
        }
        // end recipe

        return outcome;
    }

    private async Task<string> ChargeAsync()
    {
        _entered.TrySetResult();
        await _answer.Task;
        return "charge-1";
    }

    private async Task<WorkflowStatus<string>> CancelDuringTheChargeAsync(Script script)
    {
        await StartAsync(script);
        await _entered.Task.WaitAsync(Timeout);
        await Job.CancelAsync();
        await WaitForStatusAsync(status => status.Open.Any(open => open is { Name: "charge", DelaysRace: true }));
        _answer.SetResult();
        return await Cluster.RunToEnd(Job);
    }
}
