using Mesh.Administration;
using Mesh.Storage;
using Mesh.Storage.Memory;
using Mesh.Telemetry;
using Mesh.Tests.Support;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Administration;

public sealed class MaintenanceAlarmsTests : IAsyncLifetime, IAsyncDisposable
{
    private readonly FakeTimeProvider _clock = new();
    private readonly NodeContext _node = new("node1", TimeProvider.System, NullLogger.Instance);
    private BreakableDatabase _database = null!;
    private StateStore _store = null!;

    public async Task InitializeAsync()
    {
        _database = new(new MemoryDatabase());
        _store = await StateStore.OpenAsync(_database, new StoreOptions { Clock = _clock }, default);
    }

    public async ValueTask DisposeAsync()
    {
        await _store.DisposeAsync();
        await _database.DisposeAsync();
    }

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    [Fact]
    public void Update_CleanupFailsThreeTimes_RaisesAnAlarmUntilItSucceeds()
    {
        _database.CleanupError = new(DatabaseFault.NotReached, "permission denied");
        Assert.Empty(GetAlarmsAfter(minutes: 2));

        var alarm = Assert.Single(GetAlarmsAfter(minutes: 1));

        Assert.Equal(("store-maintenance", "reply-cleanup"), (alarm.Kind, alarm.Subject));
        Mentions.All(alarm.Text, "permission denied");
        _database.CleanupError = null;
        Assert.Empty(GetAlarmsAfter(minutes: 1));
    }

    [Fact]
    public async Task Update_IndexBuildFailsForOneServiceOnly_RaisesAnAlarmUntilThatServiceSucceeds()
    {
        for (var attempt = 0; attempt < 3; attempt++)
        {
            _clock.Advance(TimeSpan.FromMinutes(1));
            await Assert.ThrowsAsync<IOException>(() => BuildAsync("order", Task.FromException<bool>(new IOException("disk full"))));
            await BuildAsync("stock", Task.FromResult(true));
        }

        var alarm = Assert.Single(GetAlarmsAfter(minutes: 1));

        Assert.Equal(("store-maintenance", "index-build"), (alarm.Kind, alarm.Subject));
        Mentions.All(alarm.Text, "service order", "disk full");
        await BuildAsync("order", Task.FromResult(true));
        Assert.Empty(GetAlarmsAfter(minutes: 1));

        Task<bool> BuildAsync(string service, Task<bool> outcome) => _store.Maintenance.RunAsync(MaintenanceTasks.IndexBuild, () => outcome, service);
    }

    [Fact]
    public void Update_BackupBlocksTheCleanup_RaisesAnAlarmOnlyAfterAnHour()
    {
        _database.CleanupError = new(DatabaseFault.Delayed, "lock timeout");

        Assert.Empty(GetAlarmsAfter(minutes: 60));
        Assert.Single(GetAlarmsAfter(minutes: 1));
    }

    [Fact]
    public async Task Update_ReminderSearchKeepsFailing_RaisesAnAlarmWhileThisNodeRunsIt()
    {
        _database.Cut();
        for (var attempt = 0; attempt < 3; attempt++)
        {
            await Assert.ThrowsAsync<StoreUnavailableException>(
                () => _store.FindDueAsync("cart", null, TimeSpan.Zero, new CancellationToken(canceled: true)));
            _clock.Advance(TimeSpan.FromMinutes(1));
        }

        Assert.Equal("reminder-search", Assert.Single(GetAlarmsAfter(minutes: 0)).Subject);
        Assert.Empty(GetAlarmsAfter(minutes: 3));
    }

    private Alarm[] GetAlarmsAfter(int minutes)
    {
        for (var minute = 0; minute < minutes; minute++)
        {
            _clock.Advance(TimeSpan.FromMinutes(1));
        }

        MaintenanceAlarms.Update(_node, _store.Maintenance);
        return [.. _node.Alarms.All];
    }
}
