using Mesh.Keys;
using Mesh.Tests.Background;

namespace Mesh.Tests.Keys;

/// <summary>A key that two clusters serve from one store.</summary>
public sealed class SharedStoreKeyTests
{
    private static readonly SharingStatus Shared = new() { MustCompare = true };

    [Fact]
    public async Task Request_OtherClusterHasChangedTheKey_RunsOnTheStoredState()
    {
        await using var rig = await DurableRig.StartAsync();
        var (first, second) = (rig.Activate<Total>(), rig.Activate<Total>());
        await first.Ask("add");
        rig.Sharing.Update(Shared);
        await second.Ask("add");

        Assert.Equal("2", await first.Ask("count"));
        Assert.Equal("3", await first.Ask("add"));
    }

    [Fact]
    public async Task Read_OtherClusterHasComeAndGone_ReturnsItsChange()
    {
        await using var rig = await DurableRig.StartAsync();
        var first = rig.Activate<Total>();
        await first.Ask("add");
        rig.Sharing.Update(Shared);
        await rig.Activate<Total>().Ask("add");
        rig.Sharing.Update(SharingStatus.Alone);

        Assert.Equal("2", await first.Ask("count"));
        rig.Database.Cut();
        Assert.Equal("2", await first.Ask("count"));
    }

    [Fact]
    public async Task Read_OtherClusterRunsASlowMethod_DoesNotFailItsCommit()
    {
        await using var rig = await DurableRig.StartAsync();
        var (reader, writer) = (rig.Activate<Total>(), rig.Activate<Total>());
        await reader.Ask("add");
        rig.Sharing.Update(Shared);
        rig.Inside = async () => Assert.Equal("1", await reader.Ask("count"));

        Assert.Equal("2", await writer.Ask("addAndWait"));
    }

    [Fact]
    public async Task Change_OtherClusterHasNotNoticedThisNode_Waits()
    {
        await using var rig = await DurableRig.StartAsync();
        var owner = rig.Activate<Total>();
        rig.Sharing.Update(SharingStatus.Unknown);

        var change = owner.Ask("add");
        Assert.Equal("0", await owner.Ask("count"));
        Assert.False(change.IsCompleted);

        rig.Sharing.Update(Shared);
        Assert.Equal("1", await change);
    }

    [Fact]
    public async Task Mail_OtherClusterRunsIt_StaysInTheStore()
    {
        await using var rig = await MailRig.StartAsync();
        var (receiver, deposits) = (rig.Activate("b"), 0);
        rig.OnDeposit = (_, _) => Task.FromResult(++deposits);
        await rig.Activate("a").Ask("transfer", """{"to":"b","cents":1}""");

        rig.Store.Connection.Sharing.Update(Shared with { StandbyServices = ["account"] });
        await receiver.Look();
        Assert.Equal(0, deposits);

        rig.Store.Connection.Sharing.Update(Shared);
        await receiver.Look();
        Assert.Equal(1, deposits);
    }
}
