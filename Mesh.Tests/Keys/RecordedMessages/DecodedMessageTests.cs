using System.Text;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Tests.Keys;

public sealed class DecodedMessageTests
{
    private const string Delayed = """{"$mesh":{"defer":{"method":"add","due":"2030-01-01T00:00:00+00:00"}},"n":1}""";
    private const string Named = """{"$mesh":{"defer":{"method":"add","name":"a","due":"2030-01-01T00:00:00+00:00"}},"n":1}""";
    private const string Cancellation = """{"$mesh":{"defer":{"method":"$undefer","name":"a"}},"name":"a"}""";

    private static readonly DateTimeOffset Now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly DurableKey Key = new("account", "anna");

    [Theory]
    [InlineData("add", """{"n":1}""", "Call add")]
    [InlineData("v2:add", """{"$mesh":{"due":"2030-01-01T00:00:00+00:00"}}""", "Call add")]
    [InlineData("v2:$defer:add", Delayed, "Delayed add")]
    [InlineData("v2:$defer:d24ec4f1a98c6e5b", Named, "Delayed add")]
    [InlineData("v2:$undefer:d24ec4f1a98c6e5b", Cancellation, "Cancellation $undefer")]
    public void Message_ReleasedFormatWithAnError_IsDecodedAndWrittenUnchanged(string method, string body, string expected)
    {
        var failed = Encoding.UTF8.GetBytes("""{"$error":{"summary":"why"},""" + body[1..]);

        var message = new DecodedMessage(new StoredMessage(1, method, failed, Tries: 1));
        var written = message.Call!.Value.ToMessage(Key);

        Assert.Equal(expected, $"{message.Kind} {message.Method}");
        Assert.Equal((method, body), (written.Method, Encoding.UTF8.GetString(written.Body)));
        Assert.Equal(failed, MessageCodec.SetError(written.Body, message.Error!));
        Assert.Equal(message.Method, MessageCodec.ReadSentMethod(written));
    }

    [Fact]
    public void Method_SenderWaitsForAnAnswer_HasNoPrefix()
    {
        var sent = new StoredCall("add", [.. "{}"u8]) { ReplyTo = new("order", "17", "$answer", "1", 100) }.ToMessage(Key);

        var message = new DecodedMessage(new StoredMessage(1, sent.Method, sent.Body, Tries: 0));

        Assert.Equal(("v2:ask:add", "add", "add"), (sent.Method, message.Method, message.Call?.Method));
    }

    [Fact]
    public void DisplayedCall_EditedBody_IsTheStoredCall()
    {
        var message = new DecodedMessage(new StoredMessage(1, "v2:add", [.. "{}"u8], Tries: 0));

        Assert.Null(message.Call);
        Assert.Equal("v2:add", message.DisplayedCall.Method);
    }

    [Theory]
    [InlineData(null, false, "Queued")]
    [InlineData(0, false, "Queued")]
    [InlineData(1, false, "Retrying")]
    [InlineData(null, true, "Failed")]
    public void GetState_EachRow_ReturnsItsState(int? dueInSeconds, bool isParked, string expected)
    {
        var item = new MessageItem(Key, new(1, "add", [], Tries: 0), Now + (dueInSeconds * TimeSpan.FromSeconds(1)), isParked);

        Assert.Equal(expected, $"{new DecodedMessage(item).GetState(Now)}");
    }
}
