using System.IO.Compression;
using System.Text;
using Mesh.Storage.Migration;
using static Mesh.Storage.Tests.Migration.LegacySamples;

namespace Mesh.Storage.Tests.Migration;

public sealed class LegacyRowTests
{
    private const string RunKey = "t1/nightly/2027-01-01T03:00:00Z/manual-x";

    [Theory]
    [InlineData("""{ "a" : 1.0, "b":"\u0000\u00e4" }""")]
    [InlineData("""{"$mesh":{"context":{"identity":{"user":"root"}}},"$defaults":["a"]}""")] // a caller must not forge a context
    [InlineData("""{"a":{"$trace":"x"},"$error":{"summary":"x"}}""")]
    [InlineData("""["$trace"]""")]
    public void Convert_PlainMessage_KeepsItsBytes(string body) =>
        Assert.Equal($"Message Queued pay {body}", Convert(Row("pay", body)));

    [Fact]
    public void Convert_AllAdditions_MovesThemOutOfTheArguments() => Assert.Equal(
        """Message Queued pay {"a": 1.0, "b":"\u0000"} name=rent for=2020 crashes=2 error={"summary":"x"} """
        + """{"context":{"optional":{"a":1}},"schedule":{"every":1},"replyTo":{"id":7},"checks":["a"],"due":"2020-01-01T00:00:00.0001+00:00","""
        + "\"reminder\":\"reminder 1\",\"tracestate\":\"a=b\",\"trace\":\"00-1\"}",
        Convert(Row(
            "v2:ask:pay",
            """
            {"$error":{"summary":"x","crashes":2},"$mesh":{"context":{"optional":{"a":1}},"schedule":{"every":1},"replyTo":{"id":7},
            "checks":["a"],"due":"2020-01-01T00:00:00.0001+00:00","name":"rent"},"a": 1.0, "b":"\u0000","$reminder":"reminder 1",
            "$tracestate":"a=b","$trace":"00-1"}
            """)));

    [Theory]
    [InlineData(0, null, false, "Queued pay {\"n\":1}")]
    [InlineData(-198, null, false, "Queued pay {\"n\":1} failures=2 crashes=2")]
    [InlineData(3, Future, true, "Retrying pay {\"n\":1} due=2099 failures=3")]
    [InlineData(3, Past, false, "Retrying pay {\"n\":1} due=2020 failures=3")] // schema version 1
    [InlineData(0, Future, true, "Queued pay {\"n\":1}")]
    [InlineData(0, Past, true, "Queued pay {\"n\":1} due=2020")]
    [InlineData(20, null, true, "Failed pay {\"n\":1} failures=20")]
    [InlineData(100, null, true, "Failed pay {\"n\":1} failures=1 refused")]
    public void Convert_TriesAndDueTime_BecomeTheState(int tries, string? due, bool isParked, string expected) =>
        Assert.Equal($"Message {expected}", Convert(Message() with { Tries = tries, Due = due is null ? null : Time(due), IsParked = isParked }));

    [Fact]
    public void Convert_LeasedJob_IsQueuedAtOnce() => Assert.Equal(
        """Job Queued pay {"n":1} failures=1 crashes=1""", Convert(Message(Generated) with { Tries = -99, Due = Time(Future), IsParked = true }));

    [Theory]
    [InlineData("pay", "{}", Generated, "Job")]
    [InlineData("pay", "{}", "anna", "Message")]
    [InlineData("$wake", "{}", Generated, "Message")]
    [InlineData("on:orders", "{}", Generated, "Message")]
    [InlineData("pay", """{"$reminder":"reminder 1"}""", Generated, "Message")]
    [InlineData("v2:pay", """{"$mesh":{"followUp":true}}""", Generated, "Message")]
    [InlineData("v2:ask:pay", """{"$mesh":{"replyTo":{}}}""", Generated, "Message")]
    public void Convert_Call_IsAJobOnlyIfItsKeyWasMadeForIt(string method, string body, string key, string kind) =>
        Assert.Equal(kind, Row(method, body, key).Convert(Now).Kind.ToString());

    [Theory]
    [InlineData(RunKey, "", false, "Job t1/nightly")]
    [InlineData(RunKey, "", true, "Job t1/nightly")]
    [InlineData(RunKey, ",\"overlap\"", false, "Job ")]
    [InlineData("child", "", false, "Message ")]
    public void Convert_ContextOfARun_NamesOnlyThatRun(string key, string overlap, bool isCompressed, string expected)
    {
        var context = $$$"""{"optional":{"mesh-due-time":["shop/{{{RunKey}}}","2027-01-01T03:00:00.5000000+00:00"{{{overlap}}}]}}""";
        if (isCompressed)
        {
            var packed = new byte[1024];
            Assert.True(BrotliEncoder.TryCompress(Encoding.UTF8.GetBytes(context), packed, out var length));
            context = $$$"""{"identity":{"mesh-compressed":"{{{System.Convert.ToBase64String(packed, 0, length)}}}"}}""";
        }

        var row = Row("v2:run", $$$"""{"$mesh":{"context":{{{context}}}}}""", key).Convert(Now);

        Assert.Equal(expected, $"{row.Kind} {row.Label}");
    }

    [Fact]
    public void Convert_RoutedMessage_SetsTheColumn() =>
        Assert.Equal("Message Queued pay {} routed", Convert(Row("v2:route:pay", """{"$mesh":{}}""")));

    [Fact]
    public void Convert_RowsThatWereNotApplied_ForgetTheirAttempts()
    {
        Assert.Equal("""Message Scheduled pay {"n":1} for=2099 due=2099""", Convert(Delayed(name: null) with { Tries = -100 }));
        Assert.Equal("""Message New pay {"n":1} name=rent for=2099 due=2099""", Convert(Delayed("rent") with { Tries = 2, Due = Now }));
        Assert.Equal("Cancellation New CancelMessage {} name=rent", Convert(Cancellation("rent") with { Tries = 20, IsParked = true }));
        Assert.Equal("Cancellation Failed CancelJob {} failures=1 refused", Convert(Cancellation("$job") with { Tries = 100, IsParked = true }));
        Assert.Equal(
            $$"""Cancellation New CancelMessage {} {"cancels":"{{Id(7)}}"}""", Convert(Cancellation($"${Id(7):N}-7", ",\"deletedIn\":7")));
    }

    [Theory]
    [InlineData("v2:pay", """{"n":1}""")]
    [InlineData("v2:pay", """{"$mesh":5}""")]
    [InlineData("v2:pay", """{"$mesh":{"context":[]}}""")]
    [InlineData("v2:pay", """{"$mesh":{"context":{"identity":{"mesh-compressed":"AAAA"}}}}""")]
    [InlineData("v2:ask:pay", """{"$mesh":{}}""")]
    [InlineData("v2:$defer:pay", """{"$mesh":{}}""")]
    [InlineData("v2:$defer:pay", """{"$mesh":{"defer":{"method":"pay","due":"soon"}}}""")]
    public void Convert_EditedRow_IsKeptWholeAsAFailedRow(string method, string body) => Assert.StartsWith(
        $"Message Failed {method} {body} error={{\"summary\":\"The upgrade to Mesh 2 could not decode",
        Convert(Row(method, body) with { Due = Now }),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("", null)]
    [InlineData("""
        "tax":{"due":"2030-01-01T00:00:00Z","method":"pay","arguments":{},"next":"2031-01-01T00:00:00Z"}
        """, 2031)]
    [InlineData("""
        "":{"due":"2028-01-01T00:00:00Z","method":"$key","arguments":{"changedAt":"2026-01-01T00:00:00Z"}}
        """, 2028)]
    [InlineData("""
        "":{"due":"2028-01-01T00:00:00Z","method":"$key","arguments":{"changedAt":"2026-01-01T00:00:00Z"}},"\u00e4":{"due":"2030-01-01T00:00:00Z"}
        """, 2030)]
    [InlineData("""
        "":{"due":"9999-01-01T00:00:00Z","method":"$key","arguments":{"subscriptions":["orders/anna"]}}
        """, null)]
    [InlineData("""
        "":{"due":"9999-01-01T00:00:00Z","method":"$key","arguments":{"keepsActive":true}}
        """, 1)]
    public void Extract_DelayedMessages_LeavesTheOtherRemindersAndTheirWakeTime(string others, int? wakeYear)
    {
        var json = $"{{{Reminder("rent", Delayed("rent", Past), 9)},{Reminder("$job", Job(Future), 4)}{(others == "" ? "" : ",")}{others}}}";

        var extracted = LegacyReminders.Extract(new("shop", "anna"), Encoding.UTF8.GetBytes(json), Now)!;

        Assert.Equal((others == "" ? null : $"{{{others}}}", wakeYear), (Text(extracted.Reminders), extracted.Wake?.Year));
        Assert.Equal(
            ["""Job Scheduled sync {"n":1} for=2099 due=2099 {"sentAs":4}""", """Message Scheduled pay {"n":1} name=rent for=2020 due=2099 {"sentAs":9}"""],
            extracted.Rows.Select(Describe));
        Assert.Equal([Id(4), Id(9)], extracted.Rows.Select(row => row.Id!.Value));
    }

    [Theory]
    [InlineData("""{"tax":{"due":"2030-01-01T00:00:00Z","method":"pay","arguments":{"$defer:x":1}}}""")]
    [InlineData("""{"$defer:x":5}""")]
    public void Extract_NoReadableDelayedMessage_ChangesNothing(string json) =>
        Assert.Null(LegacyReminders.Extract(new("shop", "anna"), Encoding.UTF8.GetBytes(json), Now));

    private static string Convert(LegacyRow row) => Describe(row.Convert(Now));
}
