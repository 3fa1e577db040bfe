using Mesh.Tests.Support;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Live;

public sealed class LiveObjectTests(ITestOutputHelper output) : EngineTest(output)
{
    [Fact]
    [Fast]
    public async Task AnObjectLastsUntilAMethodThatHasUsedItFails()
    {
        await StartAsync();

        Assert.Equal((1, 2, 1), (await Engine.Turn(), await Engine.Turn(), await Cluster.Get<IEngine>("b").Turn()));
        await Assert.ThrowsAsync<MeshException>(() => Engine.Refuse().AsTask());
        Assert.Equal(3, await Engine.Turn());
        await Assert.ThrowsAsync<MeshException>(() => Engine.Turn(fails: true).AsTask());

        Assert.Equal(1, await Engine.Turn());
        Assert.Equal((2, 1, 0), (Observer.Count("created a"), Observer.Count("disposed a"), Observer.Count("disposed b")));
    }

    [Fact]
    public async Task AReadOnlyMethodCannotUseAnObject()
    {
        await StartAsync();
        await Engine.Turn();

        var failure = await Assert.ThrowsAsync<MeshException>(() => Engine.Peek().AsTask());

        Assert.Contains("[ReadOnly]", failure.Message, StringComparison.Ordinal);
        Assert.Equal(2, await Engine.Turn());
    }

    [Fact]
    public async Task AnIdleKeyRunsItsHookAndThenDisposesOfItsObject()
    {
        await StartAsync();
        await Engine.Turn();

        await AdvanceUntilAsync("disposed", 1, TimeSpan.FromSeconds(30));

        Assert.Equal(["activated", "created a", "deactivated Idle", "disposed a"], Observer.Events);
        Assert.Equal("1 Idle", await Engine.History());
    }

    [Fact]
    public async Task TheDeactivationHooksChangesReachTheNextOwner()
    {
        await StartAsync(nodes: 2);
        await Engine.Turn();

        await Cluster.StopNode(Cluster.OwnerOf<IEngine>("a").Name);

        Assert.Equal("1 Draining", await Engine.History());
        Assert.Equal(1, await Engine.Turn());
        Assert.Equal("2 Draining", await Engine.History());
    }

    [Fact]
    public async Task ACallOfAnUnknownMethodDoesNotRunTheHook()
    {
        await StartAsync();

        var failure = await Assert.ThrowsAsync<MeshException>(() => Cluster.Get(new MeshRef<RecurringReminderTests.IAlarm>("engine", "a")).Cancel().AsTask());

        Assert.Equal(Reason.UnknownMethod, failure.Reason);
        Assert.Empty(Observer.Events);
    }

    [Fact]
    public async Task TheActivationHookRunsAgainIfItsChangesWereNotStored()
    {
        await StartAsync();

        await Assert.ThrowsAsync<MeshException>(() => Engine.Turn(fails: true).AsTask());
        await Assert.ThrowsAsync<MeshException>(() => Engine.Refuse().AsTask());
        await Engine.Turn();

        Assert.Equal((2, "1 "), (Observer.Count("activated"), await Engine.History()));
    }
}
