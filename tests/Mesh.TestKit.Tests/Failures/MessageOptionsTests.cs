using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Failures;

public sealed class MessageOptionsTests(ITestOutputHelper output) : ParcelTest(output)
{
    [MeshService("labels")]
    internal interface ILabels
    {
        Task Print();

        [ReadOnly]
        Task Preview();
    }

    [MeshService("stamps")]
    internal interface IStamps
    {
        [MessageOptions(MaxAttempts = 3)]
        Task Print();
    }

    [Fact]
    public async Task MaxAttempts_OfOneMethod_ParksItsMessagesAndRemindersButNoOthers()
    {
        await StartAsync<StoredParcels>();

        await SendAsync("message");
        await Receiver.Remind("reminder");
        await Cluster.SendAsync(messages => messages.To<IParcels>("a").Send(parcels => parcels.Track("other", CancellationToken.None)));
        await AdvanceAsync(Hour);
        await AdvanceAsync(Hour);

        Assert.Equal([2, 2], (await ListAsync(BackgroundState.Failed)).Select(item => item.FailedAttempts));
        Assert.Equal(4, Depot.Runs.Count(run => run.Parcel != "other"));
        Assert.True(Depot.Runs.Count(run => run.Parcel == "other") > 2);
    }

    [Theory]
    [InlineData("", "Message parked")]
    [InlineData(InMemory, "dropped")]
    public async Task MaxAttempts_OfAnEvent_EndsItsRetries(string hocon, string logged)
    {
        await StartAsync<PublishingParcels>(hocon: hocon);

        await Receiver.Pack("p1");

        await WaitUntilAsync(() => IsLogged(logged, "on:packed"));
        Assert.Single(Depot.Runs);
    }

    [Theory]
    [InlineData("message")]
    [InlineData("stateless")]
    [InlineData("reminder")]
    public async Task TimeoutSeconds_OfSixHours_LetsAMethodRunAndCallAfterFiveHours(string kind)
    {
        await (kind == "stateless" ? StartAsync<Parcels>() : StartAsync<StoredParcels>());
        var (release, count) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), 0);
        Depot.Run = async run =>
        {
            await release.Task.WaitAsync(run.Token);
            count = await run.Mesh.Get<ICarrier>("c").Count();
        };
        await (kind == "reminder" ? Receiver.Remind("p1") : SendAsync("p1").AsTask());
        await WaitUntilAsync(() => !Depot.Runs.IsEmpty);

        for (var hour = 0; hour < 5; hour++)
        {
            Clock.Advance(Hour);
        }

        var running = Assert.Single(await ListAsync(BackgroundState.Running));
        release.SetResult();
        await Cluster.WaitUntilIdleAsync();

        Assert.InRange(Clock.GetUtcNow() - running.Since!.Value, 4.9 * Hour, 5.1 * Hour);
        Assert.Equal((1, 1, kind == "stateless" ? "" : "p1"), (Depot.Runs.Count, count, await Receiver.ReadNotes()));
        Assert.False(IsLogged("Method abandoned"));
    }

    [Fact]
    public async Task TimeoutSeconds_OfAnotherMethod_DoesNotApply()
    {
        await StartAsync<StoredParcels>();
        Depot.Run = run => Depot.Runs.Count == 1 ? Task.Delay(Timeout.InfiniteTimeSpan, run.Token) : Task.CompletedTask;
        await Cluster.SendAsync(messages => messages.To<IParcels>("a").Send(parcels => parcels.Track("p1", CancellationToken.None)));
        await WaitUntilAsync(() => !Depot.Runs.IsEmpty);

        Clock.Advance(TimeSpan.FromSeconds(20));

        await WaitUntilAsync(() => IsLogged("mesh.services.parcels.background-timeout"));
    }

    [Fact]
    public async Task Startup_InvalidAttributes_FailsWithEachRemedy()
    {
        var error = await Assert.ThrowsAsync<MeshConfigurationException>(
            () => StartAsync(mesh => mesh.AddService<ILabels, InvalidLabels>().AddService<IStamps, InvalidLabels>()));

        Assert.Contains("MaxAttempts is 0; it must be from 1 to 99", error.Message, StringComparison.Ordinal);
        Assert.Contains("TimeoutSeconds is 86401; it must be from 1 to 86400", error.Message, StringComparison.Ordinal);
        Assert.Contains("has [MessageOptions], which has no effect on a contract", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Startup_AttributesAndAHandlerWithoutEffect_FailsWithEachRemedy()
    {
        var error = await Assert.ThrowsAsync<MeshConfigurationException>(
            () => StartAsync(mesh => mesh.AddService<ILabels, IgnoredLabels>().AddService<IParcels, HandledParcels>()));

        Assert.Contains("IgnoredLabels.Preview applies to messages", error.Message, StringComparison.Ordinal);
        Assert.Contains("IgnoredLabels.TryHandleAsync, which implements no method of a contract", error.Message, StringComparison.Ordinal);
        Assert.Contains("Add IFailedMessageHandler", error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("'parcels'", error.Message, StringComparison.Ordinal);
    }

    internal sealed class InvalidLabels : ILabels, IStamps
    {
        [MessageOptions(MaxAttempts = 0, TimeoutSeconds = 86_401)]
        public Task Print() => Task.CompletedTask;

        public Task Preview() => Task.CompletedTask;
    }

    internal sealed class IgnoredLabels : ILabels
    {
        [MessageOptions(MaxAttempts = 1)]
        public static bool TryHandleAsync(FailedMessage failed) => failed.Attempts > 0;

        [MessageOptions]
        public Task Print() => Task.CompletedTask;

        [MessageOptions(MaxAttempts = ServiceSettings.UnlimitedAttempts)]
        public Task Preview() => Task.CompletedTask;
    }
}
