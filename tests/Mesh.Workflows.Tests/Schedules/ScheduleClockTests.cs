using Mesh.Background;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests.Cron;

/// <summary>A test's clock cannot move back, so these tests give the times to the rules.</summary>
public sealed class ScheduleClockTests(ITestOutputHelper output) : ScheduleTest(output)
{
    private static readonly DateTimeOffset Midnight = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private static readonly ScheduleState Declared = new() { Definition = new() { Cron = Hourly, TimeZone = "UTC" } };

    [Theory]
    [InlineData(60, 43_200, 30, 120)] // a clock that was a month ahead has handled 01:00
    [InlineData(60, 43_200, 150, 180)]
    [InlineData(60, 60, 59, 120)] // the previous owner's clock was a minute ahead, and 01:00 must not run twice
    [InlineData(60, 120, 119, 180)] // that owner has counted 02:00 as missed
    [InlineData(43_200, 43_200, 30, 43_260)]
    public void NextTime_AfterAClockThatWasAhead_IsTheFirstThatWasNotHandled(int handled, int wrongNow, int now, int expected)
    {
        var (stored, _) = ScheduleRules.Advance(Declared, Midnight.AddMinutes(handled), Midnight.AddMinutes(wrongNow));

        Assert.Equal(Midnight.AddMinutes(expected), ScheduleRules.CorrectNextTime(stored, Midnight.AddMinutes(now)).NextDueTime);
    }

    [Fact]
    public async Task Schedule_ThatHasHandledAFutureOccurrence_RaisesAnAlarm()
    {
        await StartAsync(Sweep(Hourly), runSchedules: false);
        var reports = Cluster.Nodes[0].Services.GetRequiredService<ScheduleReports>();

        reports.UpdateAlarm("sweep", Declared with { LastOccurrence = Midnight.AddDays(30) });
        Assert.Equal(["schedule-ahead"], Alarms);

        reports.UpdateAlarm("sweep", Declared);
        Assert.Empty(Alarms);
    }
}
