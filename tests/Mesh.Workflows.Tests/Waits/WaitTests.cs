using Mesh.Keys;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class WaitTests(ITestOutputHelper output) : WorkflowTest(output)
{
    [Fact]
    public async Task Workflow_OfThreeDays_RunsInVirtualTime()
    {
        var began = Clock.GetUtcNow();
        await StartAsync(async run =>
        {
            await run.Context.SleepAsync("first day", Day);
            await run.Context.SleepUntilAsync("second day", began + (2 * Day));
            var payment = await run.Context.ReceiveAsync<Payment>("payment", Day);
            return $"{payment?.Cents ?? -1} after {(run.Context.Now - began).TotalDays}";
        });

        Assert.Equal("-1 after 3", await CompleteAsync());
        Assert.Equal(began + (3 * Day), Clock.GetUtcNow());
    }

    [Fact]
    public async Task Signals_ThatArriveEarly_AreReceivedInTheirOrder()
    {
        await StartAsync(async run =>
        {
            await run.Context.SleepAsync("pause", Day);
            var (first, second) = (await run.Context.ReceiveAsync<Payment>("first", Day), await run.Context.ReceiveAsync<Payment>("second", TimeSpan.Zero));
            return $"{first?.Cents} {second?.Cents}";
        });

        await Job.Pay(new(1));
        await Job.Approve(new());
        await Job.Pay(new(2));

        Assert.Equal("1 2", await CompleteAsync());
        Assert.Equal(["approve"], (await Job.GetStatusAsync()).UnreceivedSignals);
        await WaitUntilAsync(() => IsLogged("without receiving 1 of its signals", "'approve'"));
    }

    [Fact]
    public async Task Signals_SentConcurrently_MayShareCommitsAndEachRunsItsStepOnce()
    {
        const int Signals = 60;
        await StartAsync(async run =>
        {
            var steps = new List<Task>();
            for (var number = 0; number < Signals; number++)
            {
                var payment = await run.Context.ReceiveAsync<Payment>($"payment {number}", Day);
                steps.Add(Step(run.Context, $"book {payment!.Cents}"));
            }

            await Task.WhenAll(steps);
            return "done";
        });

        await Task.WhenAll(Enumerable.Range(0, Signals).Select(cents => Job.Pay(new(cents)).AsTask()));

        Assert.Equal("done", await CompleteAsync());
        Assert.Equal(Enumerable.Range(0, Signals).Select(cents => $"book {cents}").ToHashSet(), Effects.ToHashSet());
        Assert.Equal(Signals, Effects.Length);
        Assert.True(Cluster.Nodes[0].Services.GetRequiredService<TypedServiceSet>().Find("job")!.ActsOnlyThroughMesh);
    }

    [Fact]
    public async Task Signal_BeforeTheStartOrAfterTheEnd_IsRefused()
    {
        await StartClusterAsync(run => Task.FromResult(run.Input));

        await AssertRefusedAsync("not-started", () => Job.Pay(new(1)));
        await AssertRefusedAsync("not-started", () => Job.CancelAsync());
        Assert.Equal("not-started", (await Assert.ThrowsAsync<MeshException>(() => Job.GetResultAsync())).Code);
        await AssertRefusedAsync("bad-arguments", () => Job.StartAsync(null!));
        await Job.StartAsync("input");
        await AssertRefusedAsync("already-ended", () => Job.Pay(new(1)));
        await Job.OnDelivered(new("an event, which is dropped"));
        await Job.CancelAsync();
        Assert.Equal("input", await Job.GetResultAsync());
    }

    [Fact]
    public async Task Signals_BeyondTheLimits_AreRefusedAndTheOthersAreKept()
    {
        await StartAsync(async run =>
        {
            await run.Context.SleepAsync("pause", Day);
            return $"{(await run.Context.ReceiveAsync<Payment>("first")).Cents}";
        });
        var note = new string('x', 100 * 1024);

        await AssertRefusedAsync("value-too-large", () => Job.Pay(new(0, note + note)));
        await Job.Pay(new(1, note));
        await Job.Pay(new(2, note));
        await AssertRefusedAsync("too-many-signals", () => Job.Pay(new(3, note)));

        Assert.Equal("1", await CompleteAsync());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public Task Race_AfterAKill_HasTheSameWinner(bool paysFirst) => RaceAsync(paysFirst);

    [Fact]
    public Task Race_ThatTheSecondTaskWins_HasTheSameWinnerInAReplay() => RaceAsync(paysFirst: false);

    [Fact]
    public async Task Signal_AfterItsTimeoutWhileTheInstanceIsBlocked_DoesNotBeatTheTimeout()
    {
        static async Task<string> WaitForPayment(Run run) => await run.Context.ReceiveAsync<Payment>("payment", Day) is null ? "timed out" : "paid";
        await StartAsync(WaitForPayment);
        await DeployAsync<SecondBuild>(_ => throw new InvalidOperationException());
        Clock.Advance(2 * Day);
        await Job.Pay(new(1));
        Assert.Equal(WorkflowPhase.Blocked, (await Job.GetStatusAsync()).Phase);

        await DeployAsync<FirstBuild>(WaitForPayment);

        Assert.Equal("timed out", (await Operations.ResumeAsync("job", Key, default)).Result?.GetString());
    }

    [Fact]
    public async Task Signal_JustAfterItsTimeout_IsFoundByAReceiveWithoutWaiting()
    {
        var hasBug = false;
        await StartAsync(async run =>
        {
            var payment = await run.Context.ReceiveAsync<Payment>("payment", Day);
            _ = hasBug ? throw new FormatException() : 0;
            return $"{payment?.Cents}/{(await run.Context.ReceiveAsync<Payment>("late payment", TimeSpan.Zero))?.Cents}";
        });
        hasBug = true; // keeps the timeout from being recorded before the signal has arrived
        Clock.Advance(2 * Day);
        await Job.Pay(new(5));

        hasBug = false;

        Assert.Equal("/5", (await Operations.ResumeAsync("job", Key, default)).Result?.GetString());
    }

    [Fact]
    public async Task Receive_WithAnInfiniteTimeout_Waits()
    {
        await StartAsync(async run => $"{await run.Context.ReceiveAsync<Payment>("payment", System.Threading.Timeout.InfiniteTimeSpan)}");

        Assert.Null(Assert.Single((await Cluster.RunFor(Job, Day)).Open).DueAt);
    }

    [Fact]
    public async Task Receive_WhileTheLoserOfARaceStillWaits_GetsTheSignal()
    {
        await StartAsync(async run =>
        {
            await Task.WhenAny(run.Context.ReceiveAsync<Payment>("early"), run.Context.SleepAsync("pause", Day));
            return $"{(await run.Context.ReceiveAsync<Payment>("late")).Cents}";
        });
        await Cluster.RunFor(Job, Day);

        await Job.Pay(new(5));

        Assert.Equal("5", (await SettleAsync()).Result);
    }

    [Fact]
    public async Task Receive_AfterALinkedTokenHasEndedTheLoser_GetsTheSignal()
    {
        await StartAsync(async run =>
        {
            using var race = CancellationTokenSource.CreateLinkedTokenSource(run.Token);
            await Task.WhenAny(run.Context.ReceiveAsync<Payment>("early", race.Token), run.Context.SleepAsync("pause", Day));
            race.Cancel();
            return $"{(await run.Context.ReceiveAsync<Payment>("late")).Cents}";
        });
        await Cluster.RunFor(Job, Day);

        await Job.Pay(new(5));

        Assert.Equal("5", await CompleteAsync());
    }

    [Fact]
    public async Task Instance_WhoseMethodHasEnded_DropsOpenWaitsAndAwaitsOpenSteps()
    {
        var gate = new TaskCompletionSource();
        await StartAsync(async run =>
        {
            await Task.WhenAny(run.Context.StepAsync("slow", _ => gate.Task), run.Context.SleepAsync("pause", Day), run.Context.ReceiveAsync<Approval>("approval"));
            return "done";
        });

        await Job.Approve(new());
        Assert.Equal(["slow"], (await Job.GetStatusAsync()).Open.Select(open => open.Name));
        gate.SetResult();

        Assert.Equal("done", await Job.GetResultAsync());
    }

    [Fact]
    public async Task Start_Again_DoesNothingWithTheSameInputUntilTheInstanceIsDeleted()
    {
        await StartAsync(run => run.Context.StepAsync("identify", step => step.Id), hocon: "mesh.workflows.keep-for = 2d");
        var first = await CompleteAsync();

        await Job.StartAsync("input");
        await AssertRefusedAsync("already-started", () => Job.StartAsync("another input"));
        Clock.Advance(Day);
        Assert.Equal(first, await Job.GetResultAsync());
        Clock.Advance(Day);
        await WaitForStatusAsync(status => status.Phase == WorkflowPhase.NotStarted);
        Assert.Empty(await ReadHistoryAsync());

        await Job.StartAsync("another input");
        Assert.NotEqual(first, await CompleteAsync());
    }

    [Fact]
    public async Task Instance_ThatOnlyWaitsForASignal_DoesNotExpire()
    {
        await StartAsync(async run => $"{(await run.Context.ReceiveAsync<Payment>("payment")).Cents}", hocon: "mesh.service-defaults.expire-after = 1h");
        var stuck = await Assert.ThrowsAsync<InvalidOperationException>(() => Cluster.RunToEnd(Job));
        Assert.Contains("the signal 'pay'", stuck.Message, StringComparison.Ordinal);

        await Cluster.RunFor(Job, 800 * Day);
        await Job.Pay(new(5));

        Assert.Equal("5", await CompleteAsync());
    }

    [Fact]
    public async Task Method_ThatHasSeenASignalOfARefusedCommit_IsDropped()
    {
        Configure = mesh => mesh.AddFilter<RejectAfterwards>();
        await StartAsync(
            async run => $"{(await run.Context.ReceiveAsync<Payment>("first")).Cents} {(await run.Context.ReceiveAsync<Payment>("second")).Cents}",
            hocon: "mesh.workflows.always-replay = off");

        await AssertRefusedAsync("rejected", () => Job.Pay(new(1, RejectAfterwards.Mark)));
        await Job.Pay(new(2));
        await Job.Pay(new(3));

        Assert.Equal("2 3", await CompleteAsync());
    }

    [Fact]
    public async Task Method_ThatNeverWaitsForLong_ContinuesInFurtherTurns()
    {
        await StartAsync(async run =>
        {
            for (var index = 0; index < 2_500; index++)
            {
                await run.Context.SleepAsync($"pause {index}", TimeSpan.Zero);
            }

            return "done";
        });

        Assert.Equal("done", await CompleteAsync());
    }

    private async Task RaceAsync(bool paysFirst)
    {
        await StartAsync(
            async run =>
            {
                var (payment, approval) = (run.Context.ReceiveAsync<Payment>("payment"), run.Context.ReceiveAsync<Approval>("approval"));
                var winner = await Task.WhenAny(payment, approval) == payment ? "payment" : "approval";
                await Task.WhenAll(payment, approval);
                await run.Context.SleepAsync("pause", Day);
                return winner;
            },
            nodes: 2);
        await (paysFirst ? Job.Pay(new(1)).AsTask() : Job.Approve(new()));
        await (paysFirst ? Job.Approve(new()) : Job.Pay(new(1)).AsTask());

        await Cluster.KillOwnerOf<IJob>(Key);

        Assert.Equal(paysFirst ? "payment" : "approval", await CompleteAsync());
    }
}
