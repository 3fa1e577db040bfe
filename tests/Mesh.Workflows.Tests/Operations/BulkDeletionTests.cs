using System.Text;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class BulkDeletionTests(ITestOutputHelper output) : WorkflowTest(output)
{
    private const string KeptForAMinute = "mesh.workflows.keep-for = 1m";

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task EndedInstance_AfterKeepFor_IsDeletedWithoutBeingLoaded(bool isOn)
    {
        if (!isOn)
        {
            SwitchOff(Safeguard.DeleteInBulk);
        }

        await StartAsync(run => run.Context.StepAsync("ship", _ => "shipped"));
        await CompleteAsync();
        var expiry = Clock.GetUtcNow() + (7 * Day);
        Clock.Advance(6 * Day);
        await AdvanceUntilInactiveAsync();
        Clock.SetUtcNow(expiry - Minute);
        await Cluster.WaitUntilIdleAsync();
        Assert.False(IsActive);
        Assert.NotNull(Cluster.Database.Tables.Read(new("job", Key))?.Stored.State);

        await PassUntilDeletedAsync(Minute);

        Assert.Equal(isOn, !IsActive);
        Assert.Empty(Cluster.Database.Tables.Collections.List(new("job", Key)));
        Assert.Empty(Cluster.Database.Tables.Indexes.SelectMany(index => index.Values));
        await Job.StartAsync("again");
        Assert.Equal("shipped", await CompleteAsync());
    }

    [Theory]
    [InlineData(true, WorkflowPhase.NotStarted)]
    [InlineData(false, WorkflowPhase.Completed)]
    public async Task EndedInstance_StillInMemory_IsDeletedByItsOwner(bool isOn, WorkflowPhase seen)
    {
        if (!isOn)
        {
            SwitchOff(Safeguard.BulkDeletionSkipsActiveKeys);
        }

        await StartAsync(run => run.Context.StepAsync("ship", _ => "shipped"), hocon: KeptForAMinute);
        await CompleteAsync();

        await PassUntilDeletedAsync(Minute);

        Assert.Equal(seen, (await Job.GetStatusAsync()).Phase);
    }

    [Fact]
    public async Task HasExpired_RunningRecentOrUnreadable_IsFalse()
    {
        var retention = new InstanceRetention("job", Day);
        await StartAsync(async run =>
        {
            await run.Context.SleepAsync("pause", Minute, run.Token);
            return "done";
        });
        await SettleAsync();
        Assert.False(retention.HasExpired(ReadState(), Clock.GetUtcNow() + (9 * Day)));

        var endedAt = (await Cluster.RunToEnd(Job)).EndedAt!.Value;

        Assert.True(retention.HasExpired(ReadState(), endedAt + Day));
        Assert.False(retention.HasExpired(ReadState(), endedAt + Day - Minute));
        var newer = Encoding.UTF8.GetString(ReadState()).Replace("\"format\":1", "\"format\":4", StringComparison.Ordinal);
        string[] unreadable = ["[]", """{"instance":7}""", newer];
        Assert.All(unreadable, state => Assert.False(retention.HasExpired(Encoding.UTF8.GetBytes(state), endedAt + Day)));

        byte[] ReadState() => Cluster.Database.Tables.Read(new("job", Key))!.Stored.State!;
    }

    /// <summary>Waits for the sweep first, because the wait for an idle cluster wakes due keys itself.</summary>
    private async Task PassUntilDeletedAsync(TimeSpan time)
    {
        Clock.Advance(time);
        await WaitUntilAsync(() => Cluster.Database.Tables.Read(new("job", Key))?.Stored.State is null);
        await Cluster.WaitUntilIdleAsync();
    }
}
