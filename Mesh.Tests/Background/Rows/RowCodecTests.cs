using System.Text;
using Mesh.Background;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Tests.Background;

public sealed class RowCodecTests
{
    private const string GeneratedKey = "mesh-job-0123456789abcdef0123456789abcdef";
    private const string Delayed = """{"$mesh":{"defer":{"method":"add","due":"2030-01-01T00:00:00+00:00"}},"n":1}""";
    private const string Named = """{"$mesh":{"defer":{"method":"add","name":"a","due":"2030-01-01T00:00:00+00:00"}},"n":1}""";
    private const string Cancellation = """{"$mesh":{"defer":{"method":"$undefer","name":"a"}},"name":"a"}""";

    private static readonly DateTimeOffset Now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly DurableKey Key = new("account", "anna");

    [Theory]
    [InlineData("add", """{"n":1}""", "Message add")]
    [InlineData("v2:add", """{"$mesh":{"due":"2030-01-01T00:00:00+00:00"}}""", "Message add")]
    [InlineData("v2:$defer:add", Delayed, "Message add later")]
    [InlineData("v2:$defer:d24ec4f1a98c6e5b", Named, "Message add later")]
    [InlineData("v2:$undefer:d24ec4f1a98c6e5b", Cancellation, "Cancellation $undefer later")]
    public void Message_ReleasedFormatWithAnError_IsDecodedAndWrittenUnchanged(string method, string body, string expected)
    {
        var failed = Encoding.UTF8.GetBytes("""{"$error":{"summary":"why"},""" + body[1..]);

        var message = RowCodec.Decode(Key, new StoredMessage(1, method, failed, Tries: 1));
        var written = message.Call!.Value.ToMessage(Key);

        Assert.Equal(expected, $"{message.Kind} {message.Method}{(message.RunsMethod ? "" : " later")}");
        Assert.Equal((method, body), (written.Method, Encoding.UTF8.GetString(written.Body)));
        Assert.Equal(failed, RowCodec.SetError(written.Body, message.Error!));
        Assert.Equal(message.Method, MessageCodec.ReadSentMethod(written));
    }

    [Fact]
    public void Method_SenderWaitsForAnAnswer_HasNoPrefix()
    {
        var sent = new StoredCall("add", [.. "{}"u8]) { ReplyTo = new("order", "17", "$answer", "1", 100) }.ToMessage(Key);

        var message = RowCodec.Decode(Key, new StoredMessage(1, sent.Method, sent.Body, Tries: 0));

        Assert.Equal(("v2:ask:add", "add", "add"), (sent.Method, message.Method, message.Call?.Method));
    }

    [Fact]
    public void DisplayedCall_EditedBody_IsTheStoredCall()
    {
        var message = RowCodec.Decode(Key, new StoredMessage(1, "v2:add", [.. "{}"u8], Tries: 0));

        Assert.Null(message.Call);
        Assert.Equal("v2:add", message.DisplayedCall.Method);
    }

    [Theory]
    [InlineData("add", 0, null, false, "Queued")]
    [InlineData("add", 1, 0, false, "Queued")]
    [InlineData("add", 1, 1, false, "Retrying")]
    [InlineData("add", -100, 1, false, "Retrying")] // no worker can lease a message
    [InlineData("add", 1, null, true, "Failed")]
    [InlineData(JobRows.DeferredMethod, 0, 1, false, "Scheduled")]
    [InlineData(JobRows.DeferredMethod, 0, 0, false, "Queued")]
    [InlineData(JobRows.DeferredMethod, -99, 1, false, "Running")]
    [InlineData(JobRows.DeferredMethod, -99, 0, false, "Queued")] // its lease has ended
    [InlineData(JobRows.DeferredMethod, 1, 1, false, "Retrying")]
    public void GetState_EachRow_ReturnsItsState(string method, int tries, int? dueInSeconds, bool isParked, string expected)
    {
        var row = RowCodec.Decode(new MessageItem(Key, new(1, method, [], tries), Now + (dueInSeconds * TimeSpan.FromSeconds(1)), isParked));

        Assert.Equal(expected, $"{row.GetState(Now)}");
        Assert.Equal(expected == "Running", row.LeaseUntil > Now);
    }

    [Fact]
    public void State_JobHasAskedForALaterTry_IsRetrying()
    {
        var body = RowCodec.SetError([.. "{}"u8], new("Retry later: busy"));

        Assert.Equal(WorkState.Retrying, RowCodec.Decode(Key, new(1, JobRows.DeferredMethod, body, Tries: 0), Now).State);
    }

    [Theory]
    [InlineData("anna", "add", "{}", "Message")]
    [InlineData("anna", JobRows.DeferredMethod, "{}", "Job")]
    [InlineData("anna", JobRows.CancelMethod, "{}", "Cancellation")]
    [InlineData(GeneratedKey, "add", "{}", "Job")]
    [InlineData(GeneratedKey, "v2:add", """{"$mesh":{"followUp":true}}""", "Message")]
    [InlineData(GeneratedKey, "add", """{"$reminder":"reminder 1"}""", "Message")]
    [InlineData(GeneratedKey, "$wake", "{}", "Message")]
    public void Kind_EachRow_FollowsFromItsKeyAndCall(string key, string method, string body, string expected) =>
        Assert.Equal(expected, $"{RowCodec.Decode(new("account", key), new(1, method, Encoding.UTF8.GetBytes(body), Tries: 0)).Kind}");

    [Fact]
    public void EncodeMove_AttemptsAndError_AreDecodedAgain()
    {
        var row = RowCodec.Decode(Key, new(1, "add", [.. """{"n":1}"""u8], Tries: 0));
        var update = new RowUpdate(new(Failures: 2, UnknownEnds: 1), Now).WithError(row, new("why") { Crashes = 1 });

        var move = RowCodec.EncodeMove(row, Now, update);
        var read = RowCodec.Decode(Key, new(1, "add", move.Body!, move.Tries), move.Due);

        Assert.Equal((-98, 2, 2, "why"), (move.Tries, read.Failures, read.Crashes, read.Error?.Summary));
        Assert.Equal(row.Call?.Arguments, read.Call?.Arguments);
    }
}
