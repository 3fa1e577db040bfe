using Mesh.Keys;

namespace Mesh.Tests.Keys;

public sealed class TimerTableTests
{
    private readonly TimerTable _table = new();

    [Fact]
    public void ALateTickSkipsWhatItHasMissedAndKeepsThePhase()
    {
        _table.Set("a", Setting(100), At(7));

        Assert.Null(_table.TakeDue(At(106)));
        Assert.Equal(2, _table.TakeDue(At(350))!.Value.Skipped);
        Assert.Equal(At(407), _table.NextDue);
    }

    [Fact]
    public void OnlyAnotherPeriodRestartsATimer()
    {
        _table.Set("a", Setting(100), At(0));

        _table.Set("a", Setting(100), At(60));
        Assert.Equal(At(100), _table.NextDue);
        _table.Set("a", Setting(50), At(60));
        Assert.Equal((1, At(110)), (_table.Count, _table.NextDue));
    }

    [Fact]
    public void AFastTimerDoesNotStarveAnother()
    {
        _table.Set("fast", Setting(10), At(0));
        _table.Set("once", Setting(50) with { Repeats = false }, At(0));

        Assert.Equal(["fast", "once", "fast"], new[] { 100, 200, 300 }.Select(now => _table.TakeDue(At(now))!.Value.Name));
        Assert.Equal(["fast"], _table.Names);
    }

    [Fact]
    public void AnOccurrenceIsNotRepeatedWhenTheClockIsSetBack()
    {
        var due = new DateTimeOffset(2026, 5, 1, 19, 0, 0, TimeSpan.Zero);

        Assert.Equal(due.AddDays(1), new ReminderSchedule { Cron = "0 19 * * *", TimeZone = "UTC" }.GetNext(due, due.AddHours(-2)));
        Assert.Equal(due.AddHours(1), new ReminderSchedule { Every = TimeSpan.FromHours(1) }.GetNext(due, due.AddHours(-2)));
    }

    private static TimeSpan At(int milliseconds) => TimeSpan.FromMilliseconds(milliseconds);

    private static TimerSetting Setting(int milliseconds) => new([], Metadata: null, At(milliseconds), Repeats: true);
}
