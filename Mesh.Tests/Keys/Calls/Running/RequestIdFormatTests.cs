using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Tests.Keys;

/// <summary>Stored replies are found by request id, so the ids and their hashes must be the same in every version.</summary>
public sealed class RequestIdFormatTests
{
    [Theory]
    [InlineData("order-7", false, "order-7", "order-7", null)]
    [InlineData("~mine:7", false, "~mine:7", "~mine:7", null)]
    [InlineData("node1 7", false, "node1 7", "node1 7", null)]
    [InlineData("~ab-0 1f", true, "~ab-0", "~ab-0", null)]
    [InlineData("~ab-0 1f:a.", true, "~ab-0", "~ab-0", "a.")]
    [InlineData("message 7\n", false, "message 7\n", "message 7", null)]
    [InlineData("message 7\na.", false, "message 7\na.", "message 7", "a.")]
    [InlineData("reminder a\nb\n", false, "reminder a\nb\n", "reminder a\nb", null)]
    public void Parse_EachFormat_ReturnsItsParts(string text, bool isNestedCall, string callName, string stableName, string? origin)
    {
        var id = ParsedRequestId.Parse(text);

        Assert.Equal((isNestedCall, callName, stableName, origin), (id.IsNestedCall, id.CallName, id.StableName, id.Origin));
    }

    [Theory]
    [InlineData(null, "")]
    [InlineData("a.", ":a.")]
    public void NextId_RepeatedCallOfMessage_KeepsWireFormat(string? origin, string suffix)
    {
        var id = ParsedRequestId.FormatBackgroundCall("message 7", origin);
        var caller = new CallingRequest("s", "b", mayHaveRun: false, id, run: 0x1f);

        Assert.Equal($"~c8961d5acfa1fc3610ffb07f12c6b6f5-0 1f{suffix}", caller.NextId("t", "c", "one"u8));
        Assert.Equal($"~c8961d5acfa1fc3610ffb07f12c6b6f5-1 1f{suffix}", caller.NextId("t", "c", "one"u8));
    }

    [Theory]
    [InlineData("order-7", true, "1f7e0a29-0499-7c97-c863-9ee789d50b87")]
    [InlineData("order-7", false, "1f7e0a29-0499-7c97-c863-9ee789d50b87")]
    [InlineData("~ab-0 1f:a.", true, "2bb170a4-8405-fb80-a923-3ffa1c785906")]
    [InlineData("~ab-0 1f:a.", false, "c239684c-6f6a-1b4a-e15c-89b533d152ee")]
    public void CreateReplyKey_KnownRequest_KeepsStoredId(string id, bool isChange, string expected) => Assert.Equal(
        Guid.Parse(expected), ReplyKey.Create(new DurableKey("cart", "anna"), ParsedRequestId.Parse(id), default, isChange).Id);
}
