using Mesh.Keys;
using Mesh.Tests.Support;
using Mesh.TypedServices;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests.Cron;

/// <summary>Covers schedules as people type them, and the warnings about schedules that may not do what their author expects.</summary>
public sealed class ScheduleInputTests(ITestOutputHelper output) : ScheduleTest(output)
{
    private const string RunsTwice = "Schedule may run twice";
    private const string NotOffered = "Scheduled service not offered";

    [MeshService("alarm")]
    public interface IAlarm
    {
        ValueTask Arm(string expression, string timeZone);

        ValueTask Ring();
    }

    [Theory]
    [InlineData("0 9 * * MON, WED", "0 9 * * MON,WED")]
    [InlineData("0 , 30 9 * * *", "0,30 9 * * *")]
    [InlineData("0 0 9 * * MON, WED, FRI\r\n", "0 0 9 * * MON,WED,FRI")]
    [InlineData("0\u00a09 * * *\n", "0 9 * * *")]
    [InlineData("@daily\n", "@daily")]
    [InlineData(" 0  9\t* * MON,WED ", " 0  9\t* * MON,WED ")] // release 1.7 has stored this text
    public void Parse_ExpressionAsTyped_GivesTextThatEarlierReleasesParse(string typed, string stored) =>
        Assert.Equal(stored, CronSchedule.Parse(typed, "UTC").Text);

    [Theory]
    [InlineData("0 0 9 ? * MON *")]
    [InlineData("0 0 9 * * ? 2030")]
    [InlineData("0 9 * * MON 2030")]
    [InlineData("0 9 ? * MON *")]
    public void Parse_ExpressionWithAYear_BlamesTheYear(string expression) =>
        Assert.Contains("year", Assert.Throws<FormatException>(() => CronSchedule.Parse(expression, "UTC")).Message, StringComparison.Ordinal);

    [Fact]
    public void FindZone_EachWindowsNameInLowercase_IsKnown() => Assert.All(
        TimeZoneConverter.TZConvert.KnownWindowsTimeZoneIds,
        name => Assert.Equal(TimeZones.Find(name).BaseUtcOffset, TimeZones.Find(name.ToLowerInvariant()).BaseUtcOffset));

    [Theory]
    [InlineData("central asia standard time", "Asia/Almaty")]
    [InlineData("greenwich standard time", "Atlantic/Reykjavik")]
    [InlineData("mountain standard time (mexico)", "America/Chihuahua")]
    [InlineData("india standard time", "Asia/Kolkata")]
    [InlineData("w. europe standard time", "Europe/Berlin")]
    public void FindZone_WindowsName_IsTheZoneThatEarlierReleasesStored(string name, string stored) =>
        Assert.Equal(OperatingSystem.IsWindows() ? name : stored, TimeZones.Find(name).Id, ignoreCase: true);

    [Theory]
    [InlineData(" America/New_York\n")]
    [InlineData("eastern standard time")]
    public async Task Schedule_AsTyped_RunsAtItsLocalTime(string zone)
    {
        await StartAsync(Sweep("0 9 * * MON, WED\n", zone: zone));

        await AdvanceAsync(48);

        Assert.Equal(["hall 02T14:00"], Runs);
        Assert.Equal("0 9 * * MON,WED", (await GetScheduleAsync()).Expression);
    }

    [Theory]
    [InlineData("0 12 * * ? *", "EventBridge")]
    [InlineData("0 0 9 ? * 2", "Quartz")]
    [InlineData("0 9 1 * TUE", "crontab")]
    public async Task AddSchedule_ExpressionOfAnotherScheduler_FailsAtStartup(string expression, string scheduler)
    {
        var refusal = await Assert.ThrowsAsync<MeshConfigurationException>(() => StartAsync(Sweep(expression)));

        Mentions.All(refusal.Message, "'sweep'", expression, "ambiguous", scheduler);
    }

    [Theory]
    [InlineData("0 9 * * 2")]
    [InlineData("0 0 9 * * 2")]
    [InlineData("0 0 12 * * ?")]
    [InlineData("0 0 9 ? * MON#2")]
    [InlineData("0 0 9 13 * FRI")]
    [InlineData("0 9 */2 * MON")]
    [InlineData("@daily")]
    public void FindAmbiguity_ExpressionWithOneMeaning_FindsNone(string expression) =>
        Assert.Null(CronText.FindAmbiguity(CronText.Split(expression)));

    [Fact]
    public async Task Reminder_ExpressionOfAnotherScheduler_IsRefused()
    {
        await StartAsync(mesh => mesh.AddService<IAlarm, AlarmService>());
        await Cluster.Get<IAlarm>("a").Arm("0 0 9 ? * TUE, THU\n", " eastern standard time ");

        var refusal = await Assert.ThrowsAsync<MeshException>(() => Cluster.Get<IAlarm>("a").Arm("0 0 9 ? * 2, 4\n", "UTC").AsTask());

        Mentions.All(refusal.Message, "'ring'", "0 0 9 ? * 2,4", "as names");
    }

    [Fact]
    public void Reminder_StoredAmbiguousExpressionIsSetAgain_StaysUnchanged()
    {
        const string Expression = "0 0 9 ? * 2";
        var prototype = RequestReminders.CreatePrototype(ServiceContract.Of(typeof(IAlarm), ContractJson.Options).Contract!);
        var reminders = prototype.Begin(new(isReadOnly: false), ReminderSet.Empty, version: 1, Clock, maxBytes: 1_024);
        var ring = RecordedCall.Record<IAlarm>(alarm => alarm.Ring(), 1_024, ContractJson.Options);
        var schedule = new ReminderSchedule { Cron = Expression, TimeZone = "UTC" }.ToJson();
        reminders.Set("ring", Clock.GetUtcNow(), new StoredCall(ring.Method, ring.Arguments) { Schedule = schedule });
        var stored = reminders.Current;

        ((IReminders<IAlarm>)reminders).Cron("ring", Expression, "UTC", alarm => alarm.Ring());

        Assert.Same(stored, reminders.Current);
    }

    [Fact]
    public async Task RenamedSchedule_BesideItsOldName_WarnsAndRunsBoth()
    {
        await StartAsync(Named("old"));

        await StartNodeAsync(Named("new"));
        await AdvanceAsync(1);

        Mentions.Each(FindLines($"{RunsTwice}: 'new'"), ["'old'", "Tue 2030-01-01 01:00:00, Tue 2030-01-01 02:00:00", "pause"]);
        Assert.Equal(2, Runs.Length);
    }

    [Fact]
    public async Task RenamedSchedule_WithTheOldNamePaused_RunsEachOccurrenceOnceAlsoInARollback()
    {
        await StartAsync(Named("old"));

        await Cluster.PauseAsync(PauseTarget.Schedule("old"));
        await StartNodeAsync(Named("new"));
        await AdvanceAsync(1);
        await Cluster.StopNode("node1");
        await AdvanceAsync(1);
        Assert.Empty(FindLines(RunsTwice));

        await StartNodeAsync(Named("old"));
        await AdvanceAsync(1);
        await Cluster.PauseAsync(PauseTarget.Schedule("new"));
        await Cluster.ResumeAsync(PauseTarget.Schedule("old"));
        await AdvanceAsync(1);

        Assert.Equal(["hall 01T01:00", "hall 01T02:00", "hall 01T03:00", "hall 01T04:00"], Runs);
    }

    [Fact]
    public async Task EqualSchedules_OnOneNode_AreNotReported()
    {
        await StartAsync(Named("first", "second"));

        await StartNodeAsync(Named("first"));
        await AdvanceAsync(1);

        Assert.Equal(2, Runs.Length);
        Assert.Empty(FindLines(RunsTwice));
    }

    [Fact]
    public async Task Occurrence_OfAServiceThatNoNodeOffers_WarnsAndRunsLater()
    {
        await StartAsync(mesh => mesh.AddSchedule<IChores>("sweep", Hourly, "UTC", chores => chores.Sweep("hall")));

        Clock.Advance(TimeSpan.FromHours(1));
        await WaitForLogAsync($"{NotOffered}: the schedule 'sweep' calls chores");
        await StartNodeAsync(mesh => AddChores(mesh));
        await Cluster.WaitUntilIdleAsync();
        await AdvanceAsync(1);

        Assert.Equal(["hall 01T01:00", "hall 01T02:00"], Runs);
        Assert.Single(FindLines(NotOffered));
    }

    private static Action<MeshBuilder> Named(params string[] names) => mesh =>
    {
        AddChores(mesh);
        Array.ForEach(names, name => mesh.AddSchedule<IChores>(name, Hourly, "UTC", chores => chores.Sweep("hall")));
    };

    public sealed class AlarmService(IReminders<IAlarm> reminders) : IAlarm
    {
        public ValueTask Arm(string expression, string timeZone)
        {
            reminders.Cron("ring", expression, timeZone, alarm => alarm.Ring());
            return default;
        }

        public ValueTask Ring() => default;
    }
}
