using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class UnhandledSignalTests(ITestOutputHelper output) : WorkflowTest(output)
{
    private const string Warning = "Signal may be unhandled";

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Loser_ThatTakesASignal_IsReportedOnce(bool inspectsTasks)
    {
        if (!inspectsTasks)
        {
            SwitchOff(Safeguard.SignalsWaitForAnAwait);
        }

        await StartAsync(async run =>
        {
            using var race = new CancellationTokenSource();
            var payment = run.Context.ReceiveAsync<Payment>("payment", race.Token);
            var winner = await Task.WhenAny(payment, run.Context.SleepAsync("day", Day));
            await run.Context.SleepAsync("remind", Day);
            race.Cancel();
            return winner == payment ? (await payment).Note : $"{await run.Context.ReceiveAsync<Payment>("late", 3 * Day)}";
        });
        await Cluster.RunFor(Job, 1.5 * Day);
        await Job.Pay(new(1));

        Assert.Equal("payment", Assert.Single((await Cluster.RunFor(Job, Day)).UnhandledSignals).Receive);

        await AssertReportedAsync("payment");
    }

    [Fact]
    public async Task Loser_OfARaceThatWasAlreadyDecided_IsReportedWhileTheNextReceiveWaits()
    {
        await StartAsync(async run =>
        {
            var deadline = run.Context.SleepAsync("deadline", Day);
            await run.Context.SleepAsync("work", 2 * Day);
            await Task.WhenAny(run.Context.ReceiveAsync<Payment>("deposit"), deadline);
            return (await run.Context.ReceiveAsync<Payment>("payment")).Note;
        });
        await Cluster.RunFor(Job, 3 * Day);

        await Job.Pay(new(1));

        var status = await SettleAsync();
        Assert.Equal((WorkflowPhase.Running, "deposit"), (status.Phase, Assert.Single(status.UnhandledSignals).Receive));
    }

    [Fact]
    public async Task Signal_ThatIsNeverRead_IsReportedAtTheEnd()
    {
        await StartAsync(async run =>
        {
            _ = run.Context.ReceiveAsync<Payment>("payment");
            await run.Context.SleepAsync("day", Day);
            return "";
        });

        await Job.Pay(new(1));

        await AssertReportedAsync("payment");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Signal_ThatIsUnreadAtATimeoutOrATermination_IsReported(bool timesOut)
    {
        Configure = mesh => mesh.AddWorkflow<ICase, FirstBuild>(options => options.Timeout = Day);
        await StartClusterAsync(async run =>
        {
            _ = run.Context.ReceiveAsync<Payment>("payment");
            await run.Context.SleepAsync("week", 7 * Day);
            return "";
        });
        var instance = Cluster.Get<ICase>(Key);
        await instance.StartAsync("input");
        await instance.Pay(new(1));
        Assert.Empty((await instance.GetStatusAsync()).UnhandledSignals);

        await (timesOut ? default : instance.TerminateAsync());

        var status = await Cluster.RunToEnd(instance);
        Assert.Equal((WorkflowPhase.Terminated, "payment"), (status.Phase, Assert.Single(status.UnhandledSignals).Receive));
        await WaitUntilAsync(() => IsLogged(Warning, $"'{Key}'", "'payment'"));
    }

    [Fact]
    public async Task Contender_ThatLosesWhileItWaitsForASecondSignal_ReportsTheFirst()
    {
        await StartAsync(async run =>
        {
            return $"{(await run.Context.RaceAsync([_ => AddAsync(), end => run.Context.SleepAsync("day", Day, end)])).Index}";

            async Task<int> AddAsync() =>
                (await run.Context.ReceiveAsync<Payment>("first")).Cents + (await run.Context.ReceiveAsync<Payment>("second")).Cents;
        });

        await Job.Pay(new(1));

        await AssertReportedAsync("first");
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task Listener_ThatLoses_IsReportedWhileItHandlesASignal(bool usesRace, bool hasFinished)
    {
        await StartAsync(async run =>
        {
            await (usesRace
                ? run.Context.RaceAsync([_ => ListenAsync(), _ => CloseAsync()])
                : (Task)Task.WhenAny(ListenAsync(), CloseAsync()));
            return "";

            Task CloseAsync() => run.Context.ReceiveAsync<Approval>("close");

            async Task ListenAsync()
            {
                for (var number = 0; ; number++)
                {
                    await run.Context.ReceiveAsync<Payment>($"payment {number}");
                    await run.Context.SleepAsync($"settle {number}", Day);
                    await Step(run.Context, $"credit {number}");
                }
            }
        });
        await Job.Pay(new(1));
        await Cluster.RunFor(Job, hasFinished ? 2 * Day : TimeSpan.Zero);

        await Job.Approve(new());

        await (hasFinished ? AssertNotReportedAsync() : AssertReportedAsync("payment 0"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Signals_ThatAreAwaitedTogether_AreNotReported(bool isInRace)
    {
        await StartAsync(async run =>
        {
            await (isInRace
                ? run.Context.RaceAsync([_ => BothAsync(), end => run.Context.SleepAsync("day", Day, end)])
                : BothAsync());
            return "";

            Task BothAsync() => Task.WhenAll(run.Context.ReceiveAsync<Payment>("payment"), run.Context.ReceiveAsync<Approval>("approval"));
        });

        await Job.Pay(new(1));
        await Job.Approve(new());

        await AssertNotReportedAsync();
    }

    private async Task AssertNotReportedAsync()
    {
        await CompleteAsync();
        Assert.Empty((await Job.GetStatusAsync()).UnhandledSignals);
        Assert.False(IsLogged(Warning));
    }

    private async Task AssertReportedAsync(string receive)
    {
        await CompleteAsync();
        var signal = Assert.Single((await Job.GetStatusAsync()).UnhandledSignals);
        Assert.Equal((receive, "pay"), (signal.Receive, signal.Method));
        Assert.Equal(receive, Assert.Single(await Job.GetHistoryAsync(), entry => entry.MayBeUnhandled).Name);
        await WaitUntilAsync(() => IsLogged(Warning, $"'{Key}'", $"'{receive}'"));
        Assert.Equal(1, Cluster.Nodes[0].Services.GetServices<WorkflowEngine>().Single().Monitor.UnhandledSignals);
    }
}
