using System.Text;
using Mesh.Storage.Migration;
using static Mesh.Storage.Tests.Migration.LegacySamples;

namespace Mesh.Storage.Tests.Migration;

public sealed class LegacyKeyRulesTests
{
    private const string DeletedNow = ",\"dueAfter\":\"2027-01-01T00:00:00Z\"";

    private static readonly LegacyRow Postponed = Job(Future) with { Due = Time(Future), IsParked = true };

    [Fact]
    public void Apply_Duplicates_KeepsTheFirst() => Assert.Equal("1 Job Queued", Apply(Job(), Job(Future), Job()));

    [Fact]
    public void Apply_DelayedJobThatWasNotPostponedYet_IsScheduled() => Assert.Equal("1 Job Scheduled", Apply(Job(Future), Job()));

    [Fact]
    public void Apply_DuplicateThatCommittedLate_KeepsTheJobThatWaitsOrHasFailed()
    {
        Assert.Equal("2 Job Scheduled", Apply(Job() with { Tries = -100 }, Postponed));
        Assert.Equal("2 Job Failed", Apply(Job(), Job() with { Tries = 5, IsParked = true }, Job()));
    }

    [Fact]
    public void Apply_RefusedRows_HaveNoEffect() => Assert.Equal(
        "1 Job Failed, 2 Job Queued, 3 Cancellation Failed",
        Apply(Job() with { Tries = 100, IsParked = true }, Job(), Cancellation("$job") with { Tries = 100, IsParked = true }, Job()));

    [Fact]
    public void Apply_JobsBehindACancellation_AreNewWithoutTheirDuplicates() => Assert.Equal(
        "1 Job Scheduled, 3 Cancellation New, 4 Job New, 6 Cancellation New, 7 Job New",
        Apply(Postponed, Job(), Cancellation("$job"), Job(), Job(), Cancellation("$job"), Job(Future)));

    [Fact]
    public void Apply_SeveralCallsToAGeneratedKey_AllRun() =>
        Assert.Equal("1 Job Queued, 2 Message Queued", Apply(Message(Generated), Message(Generated)));

    [Fact]
    public void Apply_Deletion_BecomesOneRow() => Assert.Equal(
        """1 Job Scheduled, 3 Cancellation New {"parent":{"job":1,"first":1},"deletedIn":1}, 4 Job New""",
        Apply(Postponed, Cancellation("$job", DeletedNow + ""","deletedIn":1,"parent":{"job":1,"first":1}"""), Cancellation("$all", ",\"deletedIn\":1"), Job()));

    [Fact]
    public void Apply_DeletionThatSparedTheJob_KeepsThatJob()
    {
        var keeps = $$"""Cancellation New {"keeps":["{{Id(1)}}"]}""";

        Assert.Equal($"1 Job Queued, 3 {keeps}", Apply(Job(), Cancellation("$job", DeletedNow), Cancellation("$all"), Job()));
        Assert.Equal($"1 Job Queued, 2 {keeps}", Apply(Job(), Cancellation("$all")));
        Assert.Equal("1 Job Queued", Apply(Job(), Cancellation("$job", DeletedNow)));
    }

    [Fact]
    public void Apply_CancellationOfANamedStart_CoversOnlyThatStart()
    {
        Assert.Equal(
            $$"""1 Message New, 2 Message New, 3 Cancellation New {"cancels":"{{Id(1)}}"}""",
            Apply(Delayed("start"), Delayed("start"), Cancellation("start", ",\"deletedIn\":1")));
        Assert.Equal("1 Message New", Apply(Delayed("start"), Cancellation("start", ",\"deletedIn\":0")));
    }

    [Fact]
    public void Export_OfAnEarlierVersion_FollowsTheSameRulesInTheOrderOfEachKey()
    {
        var conversion = new ExportConversion(Now);
        var reminders = Encoding.UTF8.GetBytes($"{{{Reminder("$job", Job(Future), 900)}}}");
        StoredItem[] items =
        [
            new KeyItem(new("shop", "anna"), StoredState.None with { Reminders = reminders, Wake = Time(Future) }),
            new LegacyItem(Job()),
            new LegacyItem(Cancellation("$job")),
            new LegacyItem(Message()) { Answers = "[]"u8.ToArray() },
            new LegacyItem(Message("ben")),
        ];

        List<StoredItem> converted = [.. items.Select(conversion.Convert).OfType<StoredItem>()];
        converted.AddRange(conversion.Finish());

        Assert.True(converted[0] is KeyItem { Stored: { Reminders: null, Wake: null } });
        Assert.Equal(
            ["ben Message Queued ", "anna Job Scheduled ", "anna Cancellation New ", "anna Message Queued []"],
            converted.OfType<MessageItem>().Select(item => $"{item.Key.Key} {item.Message.Kind} {item.Message.State} {Text(item.Answers)}"));
    }

    private static string Apply(params LegacyRow[] rows) => string.Join(", ", LegacyKeyRules
        .Apply(rows[0].Key, rows.Select((row, index) => (row with { Seq = index + 1, Id = Id(index + 1) }).Convert(Now)), Now)
        .Values.OrderBy(row => row.Seq)
        .Select(row => $"{row.Seq} {row.Kind} {row.State} {Text(row.Envelope)}".TrimEnd()));
}
