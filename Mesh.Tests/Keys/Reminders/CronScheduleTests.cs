using System.Globalization;
using System.Text;
using Cronos;
using Mesh.Keys;

namespace Mesh.Tests.Keys;

public sealed class CronScheduleTests
{
    private static readonly TimeSpan Quarter = TimeSpan.FromMinutes(15);
    private static readonly DateTimeOffset Year = At("2027-01-01 00:00");

    [Theory]
    [InlineData("Europe/Dublin", "30 1 * * *", "2027-03-28 00:00", "2027-03-28 01:00", "2027-03-29 00:30")]
    [InlineData("Europe/Dublin", "30 1 * * *", "2027-10-31 00:00", "2027-10-31 00:30", "2027-11-01 01:30")]
    [InlineData("Europe/Dublin", "30 * * * *", "2027-10-31 00:00", "2027-10-31 00:30", "2027-10-31 01:30")]
    [InlineData("Pacific/Apia", "0 12 * * *", "2011-12-29 23:00", "2011-12-30 10:00", "2011-12-30 22:00")] // skipped a whole day
    [InlineData("UTC", "0 9 1 * MON", "2027-01-01 00:00", "2027-02-01 09:00", "2027-03-01 09:00")]
    [InlineData("UTC", "5\t0\t9\t*\t*\t*", "2027-01-01 00:00", "2027-01-01 09:00:05", "2027-01-02 09:00:05")]
    public void GetNext_KnownDates_ReturnsTheseOccurrences(string zone, string expression, string after, string first, string second)
    {
        var schedule = CronSchedule.Parse(expression, zone);

        Assert.Equal(At(first), schedule.GetNext(At(after)));
        Assert.Equal(At(second), schedule.GetNext(At(first)));
    }

    [Fact]
    public void GetNext_EveryOffsetChangeOfEveryZone_AgreesWithWatchingTheClock()
    {
        var changes = TimeZoneInfo.GetSystemTimeZones().SelectMany(zone => FindChangeDays(zone).Select(day => (zone, day))).ToArray();
        Assert.True(changes.Length > 100, $"Only {changes.Length} offset changes were found.");

        foreach (var (zone, day) in changes)
        {
            var (from, to) = (day.AddDays(-1), day.AddDays(2));
            var instants = Enumerable.Range(1, (int)((to - from) / Quarter)).Select(number => from + (number * Quarter)).ToArray();
            var clock = instants.Select(instant => instant.UtcDateTime + zone.GetUtcOffset(instant)).ToArray();
            Assert.Equal(instants, List(CronSchedule.Parse("*/15 * * * *", zone.Id).GetNext, from, to));
            foreach (var hour in new[] { 0, 1, 2, 3, 12, 23 })
            {
                // A daily reminder runs when the clock first shows its time or a later time.
                var expected = clock.Select(local => local.Date.AddHours(hour + 0.5)).Distinct()
                    .Where(due => due >= clock[0] && due <= clock[^1])
                    .Select(due => instants[Array.FindIndex(clock, local => local >= due)]);
                var actual = List(CronSchedule.Parse($"30 {hour} * * *", zone.Id).GetNext, from, to);
                Assert.True(expected.SequenceEqual(actual), $"{zone.Id} at {hour}:30 gave {string.Join(", ", actual)}.");
            }
        }
    }

    [Theory]
    [InlineData("0,30 1,2 * * *")]
    [InlineData("30 1-3 * * *")]
    [InlineData("10/20 2 * * *")]
    [InlineData("30 2 * * 0-3")]
    [InlineData("@hourly")]
    [InlineData("@daily")]
    public void GetNext_ZonesThatCronosHandles_AgreesWithCronos(string expression)
    {
        foreach (var zone in new[] { "Europe/Berlin", "America/New_York", "Australia/Sydney" }.Select(TimeZones.Find))
        {
            var cronos = CronExpression.Parse(expression);

            Assert.Equal(
                List(after => cronos.GetNextOccurrence(after, zone), Year, Year.AddYears(1)),
                List(CronSchedule.Parse(expression, zone.Id).GetNext, Year, Year.AddYears(1)));
        }
    }

    [Fact]
    public void Parse_LongestAllowedList_Succeeds()
    {
        var expression = $"{string.Join(',', Enumerable.Repeat(1, 2_044))} 0 * * *".PadRight(CronSchedule.MaxExpressionLength);

        Assert.Equal(Year.AddMinutes(1), CronSchedule.Parse(expression, "UTC").GetNext(Year));
    }

    [Theory]
    [InlineData("""{"cron":"LONG 0 * * *","timeZone":"UTC"}""")]
    [InlineData("""{"cron":"0 0 * * *","timeZone":"LONG"}""")]
    [InlineData("""{"cron":"H 0 * * *","timeZone":"UTC"}""")]
    [InlineData("""{"cron":"","timeZone":"UTC"}""")]
    [InlineData("""{"cron":"0 0 * * *","timeZone":""}""")]
    [InlineData("""{"cron":"0 0 * * *","timeZone":"Europe"}""")]
    [InlineData("""{"cron":"0 0 * * *","timeZone":"zone.tab"}""")]
    [InlineData("""{"cron":"0 0 * * *","timeZone":"leapseconds"}""")]
    [InlineData("""{"cron":"0 0 * * *","timeZone":"Europe/\u0000"}""")]
    [InlineData("""{"cron":"0 0 * * *","timeZone":"UTC","every":"00:00:00"}""")]
    [InlineData("""{"every":"10675199.00:00:00"}""")]
    public void StoredSchedule_InvalidText_ThrowsAShortFormatException(string json)
    {
        var longList = string.Join(',', Enumerable.Repeat(1, 200_000));
        var stored = Encoding.UTF8.GetBytes(json.Replace("LONG", longList, StringComparison.Ordinal));

        var error = Assert.Throws<FormatException>(() => ReminderSchedule.Parse(stored).GetNext(Year, Year));

        Assert.InRange(error.Message.Length, 1, 300);
    }

    [Fact]
    public void FindZone_OtherCaseAndNotLoadedYet_ReturnsTheZoneWithItsOwnId()
    {
        // No other test loads these aliases, and .NET does not list them.
        string[] names = OperatingSystem.IsLinux() ? ["Etc/GMT+11", "Etc/GMT-13"] : ["UTC"];

        Assert.Equal(names, names.Select(name => TimeZones.Find(name.ToLowerInvariant()).Id));
    }

    private static DateTimeOffset At(string utc) => DateTimeOffset.Parse(utc, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);

    private static IEnumerable<DateTimeOffset> FindChangeDays(TimeZoneInfo zone) => Enumerable.Range(0, 365)
        .Select(day => Year.AddDays(day))
        .Where(day => zone.GetUtcOffset(day) != zone.GetUtcOffset(day.AddDays(1)));

    private static List<DateTimeOffset> List(Func<DateTimeOffset, DateTimeOffset?> getNext, DateTimeOffset from, DateTimeOffset to)
    {
        List<DateTimeOffset> occurrences = [];
        while (getNext(from) is { } next && next <= to)
        {
            Assert.True(next > from);
            occurrences.Add(next);
            from = next;
        }

        return occurrences;
    }
}
