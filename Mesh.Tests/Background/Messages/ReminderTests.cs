using System.Text;
using Mesh.Background;
using Mesh.Storage;
using Mesh.Tests.Support;

namespace Mesh.Tests.Background;

/// <summary>Reminders of keys with a store.</summary>
[Fast]
public sealed class ReminderTests : IAsyncLifetime
{
    private MailRig _rig = null!;
    private Account _a = null!;

    public async Task InitializeAsync()
    {
        _rig = await MailRig.StartAsync();
        _a = _rig.Activate("a");
    }

    public async Task DisposeAsync() => await _rig.DisposeAsync();

    [Fact]
    public async Task AReminderTakesEffectOnceAndNotBeforeItsTime()
    {
        await _a.Ask("save", """{"cents":7,"inSeconds":60}""");
        Assert.Equal("\"0: save\"", await _a.Ask("show"));
        await _a.Look();
        Assert.Equal("\"0: save\"", await _a.Ask("show"));

        _rig.Clock.Advance(TimeSpan.FromSeconds(60));
        var next = _rig.Activate("a");
        await next.Look();
        await next.Look();
        Assert.Equal("\"7: 7\"", await next.Ask("show"));
    }

    [Fact]
    public async Task Reminder_ByItsName_CanBeReplacedAndCancelled()
    {
        await _a.Ask("save", """{"cents":7,"inSeconds":1}""");
        await _a.Ask("save", """{"cents":8,"inSeconds":1}""");
        await _a.Ask("save", """{"cents":9,"inSeconds":1,"name":"other"}""");
        Assert.Equal("true", await _a.Ask("forget", """{"name":"other"}"""));
        Assert.Equal("false", await _a.Ask("forget", """{"name":"other"}"""));

        _rig.Clock.Advance(TimeSpan.FromSeconds(1));
        await _a.Look();

        Assert.Equal("\"8: 8\"", await _a.Ask("show"));
    }

    [Fact]
    public async Task Reminder_Fails_IsRetriedUntilItSucceeds()
    {
        var tries = 0;
        _rig.OnDeposit = (_, _) => ++tries < 20 ? throw new TimeoutException("as asked") : Task.CompletedTask;
        await _a.Ask("save", """{"cents":7,"inSeconds":0}""");
        await _a.Look();
        await _a.Look();
        Assert.Equal(1, tries);

        for (var hour = 0; hour < 20; hour++)
        {
            _rig.Clock.Advance(TimeSpan.FromHours(1));
            await _a.Look();
        }

        Assert.Equal("\"7: 7\"", await _a.Ask("show"));
    }

    [Fact]
    public async Task Reminder_CrashesThreeProcesses_BecomesAParkedMessage()
    {
        await _a.Ask("save", """{"cents":7,"inSeconds":0}""");
        var begun = 0;
        for (var node = 0; node < 5; node++)
        {
            var died = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _rig.OnDeposit = (_, _) =>
            {
                begun++;
                died.SetResult();
                return new TaskCompletionSource().Task;
            };
            await Task.WhenAny(_rig.Activate("a").Look(), died.Task);
            _rig.EndProcess();
            _rig.Clock.Advance(TimeSpan.FromMinutes(1));
        }

        Assert.Equal(3, begun);
        Assert.Equal("\"0:\"", await _rig.Activate("a").Ask("show"));
        var parked = Assert.Single(await _rig.Store.Store.ListParkedAsync("account"));
        Assert.Equal(("a", "deposit", 3), (parked.Key.Key, parked.Message.Method, WorkRow.From(parked).Tries.All));

        _rig.OnDeposit = (_, _) => Task.CompletedTask;
        await _rig.Store.Store.RetryParkedAsync("account");
        var next = _rig.Activate("a");
        await next.Look();
        Assert.Equal("\"7: 7\"", await next.Ask("show"));
    }

    [Fact]
    public async Task Reminders_Unreadable_WakeTheirKeyOncePerMinute()
    {
        await _rig.StoreAsync("a", """{"cents":7}""", """{"save":{"due":"tomorrow"}}""", _rig.Clock.GetUtcNow());
        for (var minute = 0; minute < 3; minute++)
        {
            Assert.Equal(1, await CountDueAsync());
            Assert.Contains("Cannot read the stored reminders of account/a", await _a.Look(), StringComparison.Ordinal);
            Assert.Equal(0, await CountDueAsync());

            _rig.Clock.Advance(TimeSpan.FromSeconds(59));
            Assert.Equal(0, await CountDueAsync());
            _rig.Clock.Advance(TimeSpan.FromSeconds(1));
        }

        var stored = (await _rig.Database.ReadAsync(new DurableKey("account", "a")))!.Stored;
        Assert.Equal("""{"cents":7} {"save":{"due":"tomorrow"}}""", $"{Encoding.UTF8.GetString(stored.State!)} {Encoding.UTF8.GetString(stored.Reminders!)}");

        async Task<int> CountDueAsync() => (await _rig.Store.Store.FindDueAsync("account", null, default, default)).Keys.Count;
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)] // as after an upgrade to a type with more members
    public async Task Reminder_RunsOnAFullKey_ButWaitsOnAnOversizedKey(int bytesTooMany, bool comes)
    {
        await _a.Ask("save", """{"cents":7,"inSeconds":0}""");
        var key = new DurableKey("account", "a");
        var row = (await _rig.Database.ReadAsync(key))!;
        const string Empty = """{"cents":0,"deposits":"","last":[]}""";
        var state = Empty.Replace("\"\"", $"\"{new('x', 10_000 + bytesTooMany - Empty.Length - row.Stored.Reminders!.Length)}\"", StringComparison.Ordinal);
        var commit = new KeyCommit { Before = new(key, row.Claim, row.Stored.Version), State = Encoding.UTF8.GetBytes(state), Reminders = row.Stored.Reminders };
        await _rig.Database.CommitAsync([commit]);

        var next = _rig.Activate("a");
        await Task.Run(() => next.Look()).WaitAsync(BusyMachine.Patience);

        Assert.Equal(comes, (await next.Ask("show")).StartsWith("\"7:", StringComparison.Ordinal));
    }

    [Fact]
    public async Task ANodeThatIsStoppedMakesNoSuspect()
    {
        await _a.Ask("save", """{"cents":7,"inSeconds":0}""");
        for (var node = 0; node < 4; node++)
        {
            using var stop = new CancellationTokenSource();
            _rig.OnDeposit = async (_, cancellation) =>
            {
                await stop.CancelAsync();
                cancellation.ThrowIfCancellationRequested();
            };
            await _rig.Activate("a").Look(stop.Token);
        }

        _rig.OnDeposit = (_, _) => Task.CompletedTask;
        var next = _rig.Activate("a");
        await next.Look();
        Assert.Equal("\"7: 7\"", await next.Ask("show"));
    }

    [Fact]
    public async Task Reminder_BeforeItRuns_IsStoredAsStarted()
    {
        await _a.Ask("save", """{"cents":7,"inSeconds":0}""");
        var stored = "";
        _rig.OnDeposit = async (_, _) =>
            stored = Encoding.UTF8.GetString((await _rig.Database.ReadAsync(new DurableKey("account", "a")))!.Stored.Reminders!);

        await _a.Look();

        Assert.Contains("\"unknownEnds\":1", stored, StringComparison.Ordinal);
        Assert.Null((await _rig.Database.ReadAsync(new DurableKey("account", "a")))!.Stored.Reminders);
    }
}
