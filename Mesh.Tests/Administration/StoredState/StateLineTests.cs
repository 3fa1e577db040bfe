using System.Text;
using Mesh.Administration;
using Mesh.Pbm;
using Mesh.Storage;
using Mesh.Tests.Support;

namespace Mesh.Tests.Administration;

/// <summary>The lines of <c>state export</c>, and how pbm reads a file of them.</summary>
public sealed class StateLineTests
{
    private static readonly DateTimeOffset Time = new(2027, 1, 2, 12, 0, 0, 678, TimeSpan.Zero);

    private const string Reminders = """{"expiry":{"due":"2027-01-02T12:00:00.678+00:00","method":"expire","arguments":{}}}""";

    [Theory]
    [InlineData("""{"a":1.10,"a":1e400,"b":"\ud800 \\\" { } \n é"}""", """{"a":1.10,"a":1e400,"b":"\ud800 \\\" { } \n é"}""")]
    [InlineData("{ \"a\" :\r\n\t[ 1 , \" 2 \\\\\" ] }", """{"a":[1," 2 \\"]}""")]
    public void StateStaysToTheByteButForBlanksBetweenValues(string stored, string written)
    {
        var line = StateLine.Of(new KeyItem(new("account", "a \"\u0001\n"), new(7, 3, Encoding.UTF8.GetBytes(stored), Encoding.UTF8.GetBytes(Reminders), Time)));

        Assert.DoesNotContain('\n', line);
        Assert.Contains($"\"state\":{written}", line, StringComparison.Ordinal);
        var read = Assert.IsType<KeyItem>(StateLine.Read(line).Item);
        Assert.Equal(new("account", "a \"\u0001\n"), read.Key);
        Assert.Equal((7, 3, written), (read.Stored.Version, read.Stored.Shape, Encoding.UTF8.GetString(read.Stored.State!)));
        Assert.Equal((Reminders, Time), (Encoding.UTF8.GetString(read.Stored.Reminders!), read.Stored.Wake));
    }

    [Theory]
    [InlineData(""" "method":"add","arguments":{"n":5},"kind":"message","state":"queued","id":"0c1f6a52-7d0e-4b1c-9a3e-5f2d8c7b6e41" """)]
    [InlineData(""" "method":"add","arguments":{},"kind":"job","state":"failed","failures":4,"crashes":1,"refused":true,"error":{"summary":"a"} """)]
    [InlineData(""" "method":"add","arguments":{},"kind":"message","state":"retrying","due":"2027-01-02T12:00:00.678+00:00","routed":true """)]
    [InlineData(""" "method":"add","arguments":{},"kind":"message","state":"new","name":"a","scheduledFor":"2027-01-02T12:00:00+00:00" """)]
    [InlineData(""" "method":"DeleteKey","arguments":{},"kind":"cancellation","state":"new","envelope":{"deletedIn":4} """)]
    public void Read_Message_KeepsTheStoredFormat(string members)
    {
        var line = $$"""{"service":"account","key":"ben",{{members.Trim()}}}""";

        Assert.Equal(line, StateLine.Of(Assert.IsType<MessageItem>(StateLine.Read(line).Item)));
    }

    [Theory]
    [InlineData("account", "is not valid JSON: ")]
    [InlineData("[]", "is not a JSON object.")]
    [InlineData("""{"service":"account"}""", "missing or invalid \"key\"", "a string")]
    [InlineData("""{"service":"account","key":"a","key":"b"}""", "has the member \"key\" twice.")]
    [InlineData("""{"service":"account","key":"a","version":-1}""", "missing or invalid \"version\"", "whole number from 0")]
    [InlineData("""{"service":"account","key":"a","stat":{}}""", "member \"stat\"", "later version")]
    [InlineData("""{"service":"account","key":"a","reminders":{"a":{"due":"soon"}}}""", "has invalid", "reminders")]
    [InlineData("""{"service":"account","key":"\u0000"}""", "key", "cannot be stored")]
    [InlineData("""{"service":"account","key":"\ud800"}""", "unpaired surrogate")]
    [InlineData("""{"service":"account","key":"a","method":"b","due":"soon"}""", "missing or invalid \"due\"", "a time")]
    [InlineData("""{"service":"account","key":"a","method":"b","kind":"Job","state":"new"}""", "\"kind\"", "message, job, cancellation")]
    [InlineData("""{"service":"account","key":"a","method":"b","kind":"job","state":"scheduled"}""", "has no \"due\"")]
    [InlineData("""{"service":"account","key":"a","method":"b","kind":"job","state":"queued","refused":true}""", "only a failed row")]
    [InlineData("""{"service":"account","key":"a","method":"b","kind":"cancellation","state":"queued"}""", "must be new or failed")]
    public void EveryOtherLineIsRefusedWithItsFault(string line, params string[] fault) =>
        Mentions.All(Assert.Throws<FormatException>(() => StateLine.Read(line)).Message, fault);

    [Theory]
    [InlineData("""{"service":"","key":"a"}""", "\"service\"")]
    [InlineData("""{"service":"Account","key":"a"}""", "\"service\"")]
    [InlineData("""{"service":"","key":"a","method":"deposit"}""", "\"service\"")]
    [InlineData("""{"service":"account","key":""}""", "\"key\"")]
    [InlineData("""{"service":"account","key":"LONG"}""", "\"key\"")]
    [InlineData("""{"service":"account","key":"a","method":""}""", "\"method\"")]
    [InlineData("""{"service":"account","key":"a","method":"LONG"}""", "\"method\"")]
    [InlineData("""{"service":"account","key":"a","reminders":{"r":{"due":"2027-01-02T12:00:00Z","method":"","arguments":{}}}}""", "\"method\"")]
    public void Read_ValueThatNoRequestCanReach_IsRefusedWithItsLineNumber(string line, string member)
    {
        var text = """{"service":"account","key":"b"}""" + "\n" + line.Replace("LONG", new string('x', 1_025), StringComparison.Ordinal);

        var exception = Assert.Throws<FormatException>(() => new StateReader(new StringReader(text)).Read().ToList());

        Mentions.All(exception.Message, "Line 2 ", member);
    }

    [Theory]
    [InlineData("""{"inboxId":"0c1f6a52-7d0e-4b1c-9a3e-5f2d8c7b6e41","expires":"2027-01-12T18:00:00+00:00","repeats":2,"methods":"pay,charge log"}""")]
    [InlineData("""{"inboxId":"0c1f6a52-7d0e-4b1c-9a3e-5f2d8c7b6e41","expires":"2027-01-12T18:00:00+00:00","repeats":0}""")]
    public void Read_InboxId_KeepsTheStoredFormatAndIsCounted(string line)
    {
        var reader = new StateReader(new StringReader(line + "\n" + """{"keys":0,"messages":0,"inboxIds":1}"""));

        var read = Assert.IsType<InboxIdItem>(Assert.Single(reader.Read()));

        Assert.Equal((line, "0 keys, 0 messages and 1 inbox ID"), (StateLine.Of(read), $"{reader.Counts}"));
        Assert.Null(reader.Incomplete);
        var withoutExpiry = line.Replace("expires", "until", StringComparison.Ordinal);
        Mentions.All(Assert.Throws<FormatException>(() => StateLine.Read(withoutExpiry)).Message, "\"expires\"");
    }

    [Theory]
    [InlineData("0000000000000000001")]
    [InlineData("")]
    [InlineData("a \"\u0001\n🍵")]
    public void Read_Entry_ReturnsWhatWasWritten(string entryKey)
    {
        var line = StateLine.Of(new EntryItem(new("account", "anna"), "ledger", new(entryKey, "{ \"cents\":\n1.10 }"u8.ToArray())));

        var read = Assert.IsType<EntryItem>(StateLine.Read(line).Item);

        Assert.DoesNotContain('\n', line);
        Assert.Equal((new DurableKey("account", "anna"), "ledger", entryKey), (read.Key, read.Collection, read.Entry.Key));
        Assert.Equal("""{"cents":1.10}""", Encoding.UTF8.GetString(read.Entry.Value));
    }

    [Theory]
    [InlineData("""{"collection":"Ledger","entry":"a","value":1}""", "\"collection\"")]
    [InlineData("""{"collection":"ledger","value":1}""", "\"entry\"")]
    [InlineData("""{"collection":"ledger","entry":1,"value":1}""", "\"entry\"")]
    [InlineData("""{"collection":"ledger","entry":"\u0000","value":1}""", "\"entry\"", "U+0000")]
    [InlineData("""{"collection":"ledger","entry":"LONG","value":1}""", "\"entry\"", "512")]
    [InlineData("""{"collection":"ledger","entry":"a"}""", "\"value\"")]
    [InlineData("""{"collection":"ledger","entry":"a","value":null}""", "\"value\"")]
    [InlineData("""{"collection":"ledger","entry":"a","value":"LONG"}""", "\"value\"", "262144")]
    [InlineData("""{"collection":"ledger","entry":"a","value":1,"state":{}}""", "\"state\"")]
    public void Read_InvalidEntry_NamesTheMember(string members, params string[] parts)
    {
        var line = """{"service":"account","key":"a",""" + members[1..].Replace("LONG", new string('x', 256 * 1024), StringComparison.Ordinal);

        Mentions.All(Assert.Throws<FormatException>(() => StateLine.Read(line)).Message, parts);
    }

    [Fact]
    public void End_WithoutEntries_StaysReadableForEarlierReleases()
    {
        Assert.Equal("""{"keys":1,"messages":2}""", StateLine.End(new(1, 2)));
        Assert.Equal("""{"keys":1,"messages":2,"entries":3}""", StateLine.End(new(1, 2, 3)));
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void Read_FileWithOneEntry_IsCompleteOnlyIfOneWasExported(int exported, bool isComplete)
    {
        var entry = """{"service":"account","key":"a","collection":"ledger","entry":"1","value":1}""";
        var reader = new StateReader(new StringReader($"{entry}\n{StateLine.End(new(0, 0, exported))}"));

        Assert.Single(reader.Read());
        Assert.Equal(isComplete, reader.Incomplete is null);
    }

    [Fact]
    public void AFileWithoutItsEndIsNoticed()
    {
        var key = """{"service":"account","key":"a"}""";

        Assert.Equal("its last line, which has the counts, is missing", IncompleteOf(key));
        Mentions.All(IncompleteOf($"{key}\n{StateLine.End(new(2, 0))}"), "1 key and", "0 messages", "2 keys and 0 messages were exported");
        Assert.Null(IncompleteOf($"{key}\n{StateLine.End(new(1, 0))}\n"));

        static string? IncompleteOf(string text)
        {
            var reader = new StateReader(new StringReader(text));
            Assert.Single(reader.Read());
            return reader.Incomplete;
        }
    }

    [Fact]
    public void TheTriesOfRemindersDoNotCountTowardTheSizeOfAKey()
    {
        var tried = Reminders.Replace("{}}", """{},"tries":1,"next":"2027-01-02T12:00:01+00:00"}""", StringComparison.Ordinal);
        var room = new StoreOptions().MaxStateBytes - Reminders.Length;

        Assert.Single(Read(room));
        Assert.Throws<FormatException>(() => Read(room + 1));

        StoredItem[] Read(int bytes) => [.. new StateReader(new StringReader(StateLine.Of(new KeyItem(
            new("account", "a"), new(7, 0, Encoding.UTF8.GetBytes($"\"{new string('x', bytes - 2)}\""), Encoding.UTF8.GetBytes(tried), Time))))).Read()];
    }

    [Fact]
    public void AFileIsCutAfterLinesAndNowhereElse()
    {
        var lines = Enumerable.Range(1, 40).Select(number => new string((char)('a' + (number % 26)), number * 10_000)).ToArray();
        var text = string.Join('\n', lines);

        var parts = LineParts.Of(new StringReader(text), "x").ToArray();

        Assert.Equal(text, string.Concat(parts));
        Assert.All(parts[..^1], part => Assert.InRange(part.Length, LineParts.Usual, LineParts.Usual + 400_001));
        Assert.All(parts[..^1], part => Assert.EndsWith("\n", part, StringComparison.Ordinal));
        Assert.Equal([""], LineParts.Of(new StringReader(""), "x"));
        Assert.Contains("has a line that is too long", Assert.Throws<PbmException>(() => LineParts.Of(new StringReader(new string('x', 17 << 20)), "x").ToArray()).Message, StringComparison.Ordinal);
    }
}
