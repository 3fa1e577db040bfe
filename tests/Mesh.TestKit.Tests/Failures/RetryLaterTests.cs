using System.Transactions;
using Mesh.Configuration;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Failures;

public sealed class RetryLaterTests(ITestOutputHelper output) : ParcelTest(output)
{
    [Theory]
    [InlineData("message", false)]
    [InlineData("message", true)]
    [InlineData("stateless", false)]
    [InlineData("event", false)]
    [InlineData("event", true)]
    [InlineData("reminder", false)]
    public async Task Work_AsksForLaterTries_UsesNoAttemptAndShowsItsReason(string kind, bool isNested)
    {
        await (kind == "stateless" ? StartAsync<Parcels>() : StartAsync<StoredParcels>());
        Depot.Run = run => Depot.Runs.Count > 3 ? Task.CompletedTask : AskForLaterAsync(run, isNested);
        await BeginAsync(kind);

        await AdvanceAsync(5 * Hour);
        await AdvanceAsync(5 * Hour);
        await AdvanceAsync(4 * Hour);

        var item = Assert.Single(await ListAsync(BackgroundState.Retrying));
        Assert.Equal((3, 0), (Depot.Runs.Count, item.FailedAttempts));
        Assert.Matches("^Retry later: .*The carrier is busy.$", item.Error!.Summary);
        await AdvanceAsync(Hour);
        Assert.Equal((4, kind == "stateless" ? "" : "p1"), (Depot.Runs.Count, await Receiver.ReadNotes()));
    }

    [Theory]
    [InlineData("message")]
    [InlineData("reminder")]
    public async Task Work_OlderThanADay_UsesAnAttemptButKeepsItsDelay(string kind)
    {
        await StartAsync<StoredParcels>();
        Depot.Run = _ => throw MeshException.RetryLater(25 * Hour, "Busy.");
        await BeginAsync(kind);

        await AdvanceAsync(25 * Hour);
        await AdvanceAsync(24 * Hour);
        Assert.Equal(1, Assert.Single(await ListAsync(BackgroundState.Retrying)).FailedAttempts);
        await AdvanceAsync(Hour);

        Assert.Equal(2, Assert.Single(await ListAsync(BackgroundState.Failed)).FailedAttempts);
    }

    [Theory]
    [InlineData("message")]
    [InlineData("reminder")]
    public async Task Work_FirstAsksAfterDays_UsesNoAttemptForADay(string kind)
    {
        await StartAsync<StoredParcels>();
        Depot.Run = _ => throw MeshException.RetryLater(TimeSpan.FromSeconds(1), "Busy.");
        await Cluster.PauseAsync(PauseTarget.Service("parcels"));
        await BeginAsync(kind);
        Clock.Advance(72 * Hour);
        await Cluster.ResumeAsync(PauseTarget.Service("parcels"));
        await Cluster.WaitUntilIdleAsync();
        Assert.Equal(0, Assert.Single(await ListAsync(BackgroundState.Retrying)).FailedAttempts);

        await AdvanceAsync(24 * Hour);

        Assert.Equal(1, Assert.Single(await ListAsync(BackgroundState.Retrying)).FailedAttempts);
    }

    [Fact]
    public async Task Message_UsesAttemptsWithAShortDelay_WaitsForTheBackoff()
    {
        await StartAsync<StoredParcels>();
        Depot.Run = _ => throw MeshException.RetryLater(TimeSpan.FromSeconds(1), "Busy.");
        await Cluster.SendAsync(messages => messages.To<IParcels>("a").Send(parcels => parcels.Track("p1", CancellationToken.None)));

        await AdvanceAsync(24 * Hour);
        await AdvanceAsync(TimeSpan.FromSeconds(1));

        var item = Assert.Single(await ListAsync(BackgroundState.Retrying));
        Assert.Equal((2, Clock.GetUtcNow().AddSeconds(2)), (item.FailedAttempts, item.DueAt));
    }

    [Fact]
    public async Task StatelessMessage_EnqueuesInAScopeInEachTry_RunsEachJob()
    {
        await StartAsync<Parcels>();
        Depot.Run = async run =>
        {
            if (run.Parcel == "job")
            {
                return;
            }

            using (var scope = new TransactionScope(TransactionScopeAsyncFlowOption.Enabled))
            {
                await run.Mesh.EnqueueAsync<IParcels>(parcels => parcels.Track("job", CancellationToken.None), run.Token);
                scope.Complete();
            }

            throw MeshException.RetryLater(Hour / 2, "Busy.");
        };

        await SendAsync("p1");
        await AdvanceAsync(Hour / 2);

        Assert.Equal(2, Depot.Runs.Count(run => run.Parcel == "job"));
    }

    [Theory]
    [InlineData(MessageOrder.Relaxed, "second first")]
    [InlineData(MessageOrder.Strict, "first second")]
    public async Task Message_IsPostponed_BlocksOnlyAStrictMailbox(MessageOrder order, string notes)
    {
        await StartAsync<StoredParcels>(parcels => parcels.MessageOrder = order);
        Depot.Run = run => Depot.Runs.Count == 1 ? AskForLaterAsync(run, isNested: false) : Task.CompletedTask;

        await SendAsync("first", "second");
        await AdvanceAsync(5 * Hour);

        Assert.Equal(notes, await Receiver.ReadNotes());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task EventInMemory_AsksForALaterTry_OutlastsItsOnlyAttempt(bool isNested)
    {
        await StartAsync<PublishingParcels>(hocon: InMemory);
        Depot.Run = run => Depot.Runs.Count == 1 ? AskForLaterAsync(run, isNested, TimeSpan.FromSeconds(3)) : Task.CompletedTask;
        await Receiver.Pack("p1");
        await WaitUntilAsync(() => IsLogged("Work postponed"));

        await AdvanceUntilAsync(TimeSpan.FromSeconds(1), () => Depot.Runs.Count > 1);

        Assert.True(IsLogged("Work postponed", "00:00:03", "The carrier is busy."));
    }

    [Theory]
    [InlineData("")]
    [InlineData(InMemory)]
    public async Task Call_AsksForALaterTry_TellsItsCallerButNotTheCallersCaller(string hocon)
    {
        await StartAsync<Parcels>(hocon: hocon);
        Depot.Run = run => AskForLaterAsync(run, isNested: false);
        var carrier = Cluster.Get<ICarrier>("c");

        foreach (var call in new Func<Task>[] { () => carrier.Book(5 * Hour), carrier.Forward, () => Receiver.Ship("p1", CancellationToken.None) })
        {
            var error = await Assert.ThrowsAsync<MeshException>(call);
            Assert.Equal(("retry-later", Outcome.Rejected, 5 * Hour), (error.Code, error.Outcome, error.RetryAfter));
        }

        Assert.Single(Depot.Runs);
        Assert.Equal(Outcome.HandlerFailed, (await Assert.ThrowsAsync<MeshException>(carrier.Relay)).Outcome);
    }

    [Theory]
    [InlineData(-5, 1)]
    [InlineData(int.MaxValue, 30 * 86_400)]
    public void RetryLater_DelayOutOfRange_UsesTheNearestBound(int seconds, int expected) =>
        Assert.Equal(TimeSpan.FromSeconds(expected), MeshException.RetryLater(TimeSpan.FromSeconds(seconds), "Busy.").RetryAfter);

    private static Task AskForLaterAsync(ParcelRun run, bool isNested, TimeSpan? delay = null) => isNested
        ? run.Mesh.Get<ICarrier>("c").Book(delay ?? (5 * Hour))
        : throw MeshException.RetryLater(delay ?? (5 * Hour), "The carrier is busy.");

    private Task BeginAsync(string kind) => kind switch
    {
        "event" => Receiver.Pack("p1"),
        "reminder" => Receiver.Remind("p1"),
        _ => SendAsync("p1").AsTask(),
    };
}
