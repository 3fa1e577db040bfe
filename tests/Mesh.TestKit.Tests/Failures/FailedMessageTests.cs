using Mesh.Background;
using Mesh.Configuration;
using Mesh.Storage;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Failures;

public sealed class FailedMessageTests(ITestOutputHelper output) : ParcelTest(output)
{
    private FailedMessage Failed => Assert.Single(Depot.Failures).Failed;

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task Handler_AfterADelayedRetry_RunsOnceAndRemovesTheMessage(bool isStateless, bool hasFilter)
    {
        await (isStateless ? StartAsync<StatelessParcels>() : StartAsync<HandledParcels>(hasFilter: hasFilter));
        var handledEarly = false;
        Depot.Run = _ =>
        {
            handledEarly |= !Depot.Failures.IsEmpty;
            throw Depot.Runs.Count == 1 ? MeshException.RetryLater(Hour, "Busy.") : new IOException("no carrier");
        };

        await SendAsync("p1");
        await AdvanceAsync(Hour);
        await AdvanceAsync(Hour);

        Assert.Equal((3, false), (Depot.Runs.Count, handledEarly));
        Assert.Equal(
            (nameof(IParcels.Ship), """{"parcel":"p1"}""", 2, "IOException: no carrier", FailedMessageCause.Failed),
            (Failed.Method, Failed.Arguments, Failed.Attempts, Failed.Error, Failed.Cause));
        Assert.Empty(GetMessages());
        Assert.Equal(hasFilter ? "False False False True" : "", string.Join(' ', Depot.FilteredHandlers));
        Assert.Equal(isStateless ? "" : "handled", await Receiver.ReadNotes());
        await WaitUntilAsync(() => IsLogged("Failed message handled"));
        Assert.Equal(1, Cluster.Nodes[0].Services.GetRequiredService<NodeContext>().Retries.GetHandled("parcels"));
    }

    [Fact]
    public async Task Handler_SaveOfTheMethodFails_Runs()
    {
        await StartAsync<HandledParcels>();
        Depot.Run = run => Task.FromResult(run.State!.Value = new() { Weight = double.PositiveInfinity });

        await FailAsync("p1");

        Assert.Equal((2, "handled"), (Failed.Attempts, await Receiver.ReadNotes()));
    }

    [Theory]
    [InlineData(false, "TimeoutSeconds")]
    [InlineData(true, "abandoned")]
    public async Task Handler_MethodTimesOut_Runs(bool ignoresToken, string error)
    {
        await StartAsync<HandledParcels>();
        var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Depot.Run = run => Depot.Runs.Count == 1 ? throw new IOException("no carrier") : release.Task.WaitAsync(ignoresToken ? default : run.Token);
        await SendAsync("p1");
        await BeginLastAttemptAsync();

        Clock.Advance((6 * Hour) + TimeSpan.FromSeconds(ignoresToken ? 120 : 0));
        await Cluster.WaitUntilIdleAsync();
        release.SetResult();

        Assert.Contains(error, Failed.Error, StringComparison.Ordinal);
        Assert.Equal((FailedMessageCause.TimedOut, "handled"), (Failed.Cause, await Receiver.ReadNotes()));
    }

    [Theory]
    [InlineData("declines")]
    [InlineData("throws")]
    [InlineData("postpones")]
    [InlineData("cannot save")]
    public async Task Handler_DoesNotSucceed_ParksTheMessageUntilAnOperatorRetriesIt(string how)
    {
        await StartAsync<HandledParcels>();
        Depot.Handle = run => how switch
        {
            "declines" => Task.FromResult(false),
            "throws" => throw new FormatException("bad handler"),
            "postpones" => throw MeshException.RetryLater(Hour, "Busy."),
            _ => Task.FromResult(double.IsInfinity((run.State!.Value = new() { Weight = double.PositiveInfinity }).Weight)),
        };

        await FailAsync("p1");
        await AdvanceAsync(2 * Hour);

        var parked = Assert.Single(await ListAsync(BackgroundState.Failed));
        Assert.Equal((2, "IOException: no carrier", ""), (Failed.Attempts, parked.Error!.Summary, await Receiver.ReadNotes()));
        Assert.Equal(how != "declines", parked.Error.Details.Contains("The failure handler has failed too", StringComparison.Ordinal));

        Depot.Handle = _ => Task.FromResult(true);
        await Cluster.Background.ChangeAsync(BackgroundAction.Retry, new() { Name = "parcels", State = BackgroundState.Failed });
        await AdvanceAsync(Hour);
        Assert.Equal((4, 2, "handled"), (Depot.Runs.Count, Depot.Failures.Count, await Receiver.ReadNotes()));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public async Task Handler_MethodDeniesAccess_DoesNotRun(bool isUnauthenticated, bool isReminder)
    {
        await StartAsync<HandledParcels>();
        Depot.Run = _ => throw (isUnauthenticated ? MeshException.Unauthenticated("Sign in.") : MeshException.Forbidden("No access."));

        await (isReminder ? Receiver.Remind("p1") : SendAsync("p1").AsTask());
        await AdvanceAsync(Hour);

        Assert.Single(await ListAsync(BackgroundState.Failed));
        Assert.Empty(Depot.Failures);
    }

    [Fact]
    public async Task Handler_FilterDeniesOnlyTheHandler_IsReportedAsNotRun()
    {
        await StartAsync<HandledParcels>(hasFilter: true);
        Depot.Run = _ =>
        {
            Depot.FilterError = Depot.Runs.Count == 2 ? MeshException.Unauthenticated("Sign in.") : null;
            throw new IOException("no carrier");
        };

        await FailAsync("p1");

        var parked = Assert.Single(await ListAsync(BackgroundState.Failed));
        Assert.Contains("The failure handler could not run", parked.Error!.Details, StringComparison.Ordinal);
        Assert.Empty(Depot.Failures);
    }

    [Fact]
    public async Task Handler_FilterRefusesTheMessage_DoesNotRun()
    {
        await StartAsync<HandledParcels>(hasFilter: true);
        Depot.FilterError = MeshException.Refused("unknown-tenant", "The tenant does not exist.");

        await FailAsync("p1");

        Assert.Single(await ListAsync(BackgroundState.Failed));
        Assert.Empty(Depot.Failures);
    }

    [Fact]
    public async Task Handler_RepeatsACallOfTheMethod_IsAnotherOperation()
    {
        await StartAsync<HandledParcels>();
        var counts = new List<int>();
        Depot.Handle = async run =>
        {
            counts.Add(await run.Mesh.Get<ICarrier>("c").Count());
            return true;
        };
        Depot.Run = async run => throw new IOException($"{await Depot.Handle(run)}");

        await FailAsync("p1");

        Assert.Equal([1, 1, 2], counts);
        Assert.NotEqual(Assert.Single(Depot.Runs.Distinct()).Operation, Assert.Single(Depot.Failures).Operation);
    }

    [Fact]
    public async Task Handler_StrictOrder_FreesTheMailbox()
    {
        await StartAsync<HandledParcels>(parcels => parcels.MessageOrder = MessageOrder.Strict);
        Depot.Run = run => run.Parcel == "bad" ? throw new IOException("no carrier") : Task.CompletedTask;

        await FailAsync("bad", "good");

        Assert.Equal("handled good", await Receiver.ReadNotes());
    }

    [Theory]
    [InlineData(false, nameof(IParcels.Ship), """{"parcel":"p1"}""")]
    [InlineData(true, nameof(IParcels.OnPacked), """{"packed":{"parcel":"p1"}}""")]
    public async Task Handler_ReminderOrEventHasFailed_GetsOnlyItsArguments(bool isEvent, string method, string arguments)
    {
        await StartAsync<HandledParcels>();

        await (isEvent ? Receiver.Pack("p1") : Receiver.Remind("p1"));
        await AdvanceAsync(Hour);

        Assert.Equal((method, arguments, "IOException: no carrier"), (Failed.Method, Failed.Arguments, Failed.Error));
        Assert.Empty(GetMessages());
    }

    [Fact]
    public async Task Handler_MessageAtTheCrashLimit_RunsAndRecordsItsOwnStart()
    {
        var crashes = 0;
        Depot.Handle = _ => Task.FromResult((crashes = GetTries().UnknownEnds) > 0);
        await StartWithMessageAsync(new(Failures: 0, UnknownEnds: 3));

        await AdvanceUntilAsync(TimeSpan.FromSeconds(5), () => !Depot.Failures.IsEmpty);
        await Cluster.WaitUntilIdleAsync();

        Assert.Equal((FailedMessageCause.Crashed, 3, 4), (Failed.Cause, Failed.Attempts, crashes));
        Assert.Single(Depot.Runs);
        Assert.Empty(GetMessages());
    }

    [Theory]
    [InlineData(0, 4)]
    [InlineData(2, 3)]
    public async Task Handler_HasCrashedItself_IsSkipped(int failures, int crashes)
    {
        await StartWithMessageAsync(new(failures, crashes));

        await AdvanceUntilAsync(TimeSpan.FromSeconds(5), () => Cluster.Database.Tables.AllMail.Single().Message.Due is null);

        Assert.Empty(Depot.Failures);
    }

    [Fact]
    public async Task Handler_ServiceIsPausedDuringTheLastAttempt_WaitsInAFormThatRelease16Parks()
    {
        await StartAsync<HandledParcels>();
        var paused = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Depot.Run = async _ =>
        {
            await (Depot.Runs.Count == 2 ? paused.Task : Task.CompletedTask);
            throw new IOException("no carrier");
        };
        await SendAsync("p1");
        await BeginLastAttemptAsync();
        await Cluster.PauseAsync(PauseTarget.Service("parcels"));
        paused.SetResult();
        await WaitUntilAsync(() => GetTries() == new MessageTries(Failures: 2, UnknownEnds: 0));

        await AdvanceAsync(Hour);
        Assert.Empty(Depot.Failures);
        await Cluster.ResumeAsync(PauseTarget.Service("parcels"));
        await Cluster.WaitUntilIdleAsync();

        Assert.Equal(2, Failed.Attempts);
    }

    [Fact]
    public async Task Startup_HandlerWithoutAStore_IsReported()
    {
        await StartAsync<StatelessParcels>(hocon: InMemory);

        Assert.True(IsLogged("the failure handler of", "'parcels'", "Configure a store"));
    }

    [Fact]
    public void Fake_RecordedCall_LooksLikeARealFailedMessage()
    {
        var failed = FakeFailedMessage.Create<IParcels>(
            parcels => parcels.Ship("p1", CancellationToken.None), "no carrier", attempts: 2, FailedMessageCause.Crashed);

        Assert.Equal(
            (nameof(IParcels.Ship), """{"parcel":"p1"}""", 2, "no carrier", FailedMessageCause.Crashed),
            (failed.Method, failed.Arguments, failed.Attempts, failed.Error, failed.Cause));
    }

    private async Task FailAsync(params string[] parcels)
    {
        await SendAsync(parcels);
        await AdvanceAsync(Hour);
    }

    private async Task BeginLastAttemptAsync()
    {
        await Cluster.WaitUntilIdleAsync();
        Clock.Advance(TimeSpan.FromSeconds(1));
        await WaitUntilAsync(() => Depot.Runs.Count == 2);
    }

    /// <summary>Stores a due message with the attempts that crashed processes would have left.</summary>
    private async Task StartWithMessageAsync(MessageTries tries)
    {
        await StartAsync<HandledParcels>();
        Depot.Run = _ => throw MeshException.RetryLater(1_000 * Hour, "Busy.");
        await SendAsync("p1");
        await Cluster.WaitUntilIdleAsync();
        await Cluster.Database.UpdateAsync(new("parcels", "a"), GetMessages().Single().Name, tries.ToUpdate(WorkState.Retrying, Clock.GetUtcNow()));
    }

    private MessageTries GetTries() => WorkRow.From(Assert.Single(Cluster.Database.Tables.AllMail)).Tries;
}
