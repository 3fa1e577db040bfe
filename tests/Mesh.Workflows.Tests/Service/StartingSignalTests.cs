using Mesh.Tests.Support;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

/// <summary>Signals and requests that can restart their instance, and that are waiting when a run ends.</summary>
public sealed class StartingSignalTests(ITestOutputHelper output) : CaseTest(output)
{
    [MeshService("till")]
    internal interface ITill : IWorkflow<string, string>
    {
        [StartsInstance(Restart = WorkflowRestart.IfEnded, IfUnreceived = UnreceivedSignalAction.StartNextRun)]
        ValueTask<int> Withdraw(string input, Withdrawal withdrawal);

        [StartsInstance(Restart = WorkflowRestart.IfUnsuccessful, IfUnreceived = UnreceivedSignalAction.StartNextRun)]
        ValueTask Pay(string input, Payment payment);

        ValueTask Approve(Approval approval);
    }

    [MeshService("payout")]
    internal interface IPayout : IWorkflow<string, string>
    {
        [StartsInstance(Restart = WorkflowRestart.IfEnded, IfUnreceived = UnreceivedSignalAction.Drop)]
        ValueTask Pay(string input, Payment payment);

        [StartsInstance(Restart = WorkflowRestart.IfEnded, IfUnreceived = UnreceivedSignalAction.Drop)]
        ValueTask<int> Withdraw(string input, Withdrawal withdrawal);
    }

    [MeshService("payout")]
    internal interface IEarlierPayout : IWorkflow<string, string>
    {
        [StartsInstance(Restart = WorkflowRestart.IfEnded, IfUnreceived = UnreceivedSignalAction.StartNextRun)]
        ValueTask Pay(string input, Payment payment);
    }

    [MeshService("contradiction")]
    internal interface IContradiction : IWorkflow<string, string>
    {
        [StartsInstance(Restart = WorkflowRestart.IfEnded, IfUnreceived = UnreceivedSignalAction.Drop)]
        ValueTask Pay(string input, Payment payment);

        [StartsInstance(Restart = WorkflowRestart.IfUnsuccessful, IfUnreceived = UnreceivedSignalAction.StartNextRun)]
        ValueTask PayAgain(string input, Payment payment);

        [StartsInstance(IfUnreceived = UnreceivedSignalAction.StartNextRun)]
        ValueTask Approve(string input, Approval approval);

        [StartsInstance(Restart = WorkflowRestart.IfEnded)]
        ValueTask<int> Withdraw(string input, Withdrawal withdrawal);
    }

    [Fact]
    public async Task Drop_WithRepeatedCallsDuringARun_RunsOnceAndRestartsOnlyAfterTheEnd()
    {
        ConfigureMore = mesh => mesh.AddWorkflow<IPayout, FirstBuild>();
        await StartClusterAsync(PayOutAsync);
        var payout = Cluster.Get<IPayout>(Key);
        for (var click = 0; click < 4; click++)
        {
            await payout.Pay("input", new(100));
        }

        var status = await Cluster.RunToEnd(payout);

        Assert.Equal((1, 3), (Effects.Length, status.UnreceivedSignals.Count));
        await WaitUntilAsync(() => IsLogged("without receiving 3 of its signals"));
        await payout.Pay("input", new(100));
        await Cluster.RunToEnd(payout);
        Assert.Equal(2, Effects.Length);
    }

    [Fact]
    public async Task Drop_WithARequestThatWaitsAtTheEnd_RefusesIt()
    {
        ConfigureMore = mesh => mesh.AddWorkflow<IPayout, FirstBuild>();
        await StartCaseAsync(async run => $"{(await run.Context.ReceiveAsync<Payment>("payment")).Cents}");
        var payout = Cluster.Get<IPayout>(Key);
        await payout.StartAsync("input");
        var answer = payout.Withdraw("input", new(7)).AsTask();
        await WaitUntilStoredAsync(payout, "withdraw");

        await payout.Pay("input", new(100));

        Assert.Equal("already-ended", await GetCodeAsync(() => answer));
    }

    [Fact]
    public async Task Drop_DeployedWhileASignalWaits_AppliesToThatSignal()
    {
        ConfigureMore = mesh => mesh.AddWorkflow<IEarlierPayout, FirstBuild>();
        await StartClusterAsync(PayOutAsync);
        await Cluster.Get<IEarlierPayout>(Key).Pay("input", new(100));
        await Cluster.Get<IEarlierPayout>(Key).Pay("input", new(100));

        ConfigureMore = mesh => mesh.AddWorkflow<IPayout, SecondBuild>();
        await DeployAsync(PayOutAsync);
        var status = await Cluster.RunToEnd(Cluster.Get<IPayout>(Key));

        Assert.Equal((1, 1), (Effects.Length, status.UnreceivedSignals.Count));
    }

    [Fact]
    public void IfUnreceived_ThatIsContradictoryUselessOrMissing_IsAnError() => Assert.Collection(
        WorkflowShape.Read(typeof(IContradiction), typeof(FirstBuild)).Errors,
        error => Assert.Contains("has another IfUnreceived", error, StringComparison.Ordinal),
        error => Assert.Contains("Also set Restart", error, StringComparison.Ordinal),
        error => Assert.Matches(@"IContradiction\.Withdraw: .* without IfUnreceived.*StartNextRun.*Drop", error));

    [Fact]
    public async Task Signal_WhoseCommitEndsAnIdleRun_StartsTheNextRun()
    {
        await StartCaseAsync(async run => run.Input + (await run.Context.ReceiveAsync<Payment>("payment", Day))?.Cents);
        Clock.AdjustTime(Clock.GetUtcNow() + (2 * Day)); // fires no timer

        await Case.StartAndPay("second", new(7));

        Assert.Equal("second7", (await Case.GetStatusAsync()).Result);
        Assert.Equal(["start", "payment"], (await Case.GetHistoryAsync()).Select(entry => entry.Name));
    }

    [Theory]
    [InlineData("returns")]
    [InlineData("fails")]
    [InlineData("times out")]
    public async Task Signals_ThatWaitAtTheEnd_StartRunsWithTheirOwnInputAndContext(string end)
    {
        await StartClusterAsync(async run =>
        {
            if (run.Input == end)
            {
                await run.Context.SleepAsync("busy", 2 * Day);
                return end == "fails" ? throw MeshException.Refused("failed", "The run fails.") : "done";
            }

            var payment = await run.Context.ReceiveAsync<Payment>("payment");
            return $"{await run.Context.To<IStock>(run.Input).CallAsync("book", stock => stock.Reserve(payment.Cents))}";
        });
        await Case.StartAsync(end, new() { Timeout = end == "times out" ? Day : null });
        await Cluster.WithContext(new Tenant("acme")).Get<ICase>(Key).StartAndPay("tea", new(1));
        await Case.Pay(new(50));
        await Cluster.WithContext(new Tenant("globex")).Get<ICase>(Key).StartAndPay("mug", new(2));

        await Cluster.RunToEnd(Case);

        Assert.Equal(new Stock(1, 0, false, "acme"), await Cluster.Get<IStock>("tea").Read());
        Assert.Equal(new Stock(2, 0, false, "globex"), await Cluster.Get<IStock>("mug").Read());
        Assert.True(IsLogged("without receiving 1 of its signals"));
    }

    [Fact]
    public async Task Signals_ThatNoRunReceives_StartOneRunEach()
    {
        await StartCaseAsync(SleepInFirstRunAsync);
        await Task.WhenAll(Enumerable.Range(0, 5).Select(cents => Case.StartAndPay("again", new(cents)).AsTask()));
        Assert.Single(ReadStored().Starts!);

        var status = await Cluster.RunToEnd(Case);

        Assert.Equal((5, 1), (ReadStored().Restarts, status.UnreceivedSignals.Count));
    }

    [Theory]
    [InlineData(WorkflowPhase.Cancelled)]
    [InlineData(WorkflowPhase.Terminated)]
    public async Task Signal_BeforeACallerStopsTheInstance_IsReportedAndStartsNoRun(WorkflowPhase phase)
    {
        await StartCaseAsync(SleepInFirstRunAsync);
        await Case.StartAndPay("again", new(1));

        await (phase == WorkflowPhase.Cancelled ? Case.CancelAsync() : Case.TerminateAsync());

        var status = await Case.GetStatusAsync();
        Assert.Equal((phase, 1), (status.Phase, status.UnreceivedSignals.Count));
    }

    [Fact]
    public async Task Message_DuringACancellation_StartsTheNextRun()
    {
        await StartCaseAsync(run => SleepInFirstRunAsync(run with { Token = default }));
        await Case.CancelAsync();

        await Cluster.SendAsync(messages => messages.To<ICase>(Key).Send(instance => instance.StartAndPay("again", new(1))));
        await WaitForUnreceivedAsync(1);

        Assert.Equal("again", (await Cluster.RunToEnd(Case)).Result);
    }

    [Fact]
    public async Task Request_ThatWaitsAtASuccessfulEnd_IsAnsweredByTheNextRun()
    {
        ConfigureMore = mesh => mesh.AddWorkflow<ITill, FirstBuild>();
        await StartCaseAsync(async run =>
        {
            if (run.Input == "first")
            {
                await run.Context.ReceiveAsync<Approval>("approval");
            }
            else
            {
                (await run.Context.ReceiveRequestAsync<Withdrawal, int>("withdrawal")).Reply(7);
            }

            return run.Input;
        });
        var till = Cluster.Get<ITill>(Key);
        await till.Pay("first", new(1));
        await till.Pay("only after a failure", new(2));
        var answer = till.Withdraw("second", new(7)).AsTask();
        await WaitUntilStoredAsync(till, "withdraw");

        await till.Approve(new());

        Assert.Equal((7, "second"), (await answer, (await till.GetStatusAsync()).Result));
    }

    [Fact]
    public async Task OneWayRequest_ThatWaitsAtTheEnd_IsLogged()
    {
        await StartCaseAsync(SleepInFirstRunAsync);
        await Cluster.SendAsync(messages => messages.To<ICase>(Key).Send(instance => instance.Withdraw(new(1))));
        await WaitForUnreceivedAsync(1);

        await Case.TerminateAsync();

        await WaitUntilAsync(() => IsLogged("Signal dropped", "'withdraw'"));
    }

    /// <summary>Waits for a request that nobody awaits yet. If a later signal overtook it, it would start a run that never answers.</summary>
    private static Task WaitUntilStoredAsync(IWorkflow<string, string> workflow, string method) => Eventually.Async(
        async () => (await workflow.GetStatusAsync()).UnreceivedSignals.Contains(method),
        () => $"the request {method} has not arrived",
        Timeout);

    private static async Task<string> SleepInFirstRunAsync(Run run)
    {
        await (run.Input == "input" ? run.Context.SleepAsync("busy", Day, run.Token) : Task.CompletedTask);
        return run.Input;
    }

    private async Task<string> PayOutAsync(Run run)
    {
        await run.Context.ReceiveAsync<Payment>("amount");
        await run.Context.SleepAsync("bank", Day);
        await Step(run.Context, "transfer");
        return "paid";
    }
}
