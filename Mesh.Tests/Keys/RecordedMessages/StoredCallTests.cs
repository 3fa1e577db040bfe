using System.Text;
using Mesh.Contracts;
using Mesh.Keys;

namespace Mesh.Tests.Keys;

public sealed class StoredCallTests
{
    private const string Context = """{"identity":{"caller":{"tenant":"acme"}},"optional":{"trace":7}}""";

    [Theory]
    [InlineData("{}", "")]
    [InlineData("""{"a":{"$mesh":1},"b":[1.50,"}"]}""", ""","a":{"$mesh":1},"b":[1.50,"}"]""")]
    public void ACallWithAContextHasTheStoredFormatAndIsReadBack(string arguments, string rest)
    {
        var call = new StoredCall("add", Encoding.UTF8.GetBytes(arguments)) { Context = RequestContext.Parse(Encoding.UTF8.GetBytes(Context)) };

        var (method, stored) = call.ToStored();
        var read = StoredCall.Parse(method, stored)!.Value;

        Assert.Equal(("v2:add", "{\"$mesh\":{\"context\":" + Context + "}" + rest + "}"), (method, Encoding.UTF8.GetString(stored)));
        Assert.Equal(("add", arguments, Context), (read.Method, Encoding.UTF8.GetString(read.Arguments), Encoding.UTF8.GetString(read.Context!.Json)));
    }

    [Fact]
    public void ACallWithoutThePrefixHasNoContextWhateverItsArgumentsSay() =>
        Assert.Null(StoredCall.Parse("add", Encoding.UTF8.GetBytes("{\"$mesh\":{\"context\":" + Context + "}}"))!.Value.Context);

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"$mesh":1}""")]
    [InlineData("""{"$mesh":{"context":[]}}""")]
    [InlineData("""{"$mesh":{"context":{"identity":{"Not A Name":1}}}}""")]
    [InlineData("""{"$mesh":""")]
    public void AnEditedCallIsNotRunWithoutItsContext(string arguments) => Assert.Null(StoredCall.Parse("v2:add", Encoding.UTF8.GetBytes(arguments)));

    [Fact]
    public void AStoredRefusalKeepsItsCallerReasonAndDetails()
    {
        var caller = Guid.NewGuid();

        var stored = StoredReplyFormat.Write(Reply.Refusal(Reason.Forbidden, "forbidden: Nö.", "{}"u8.ToArray()), caller);
        var read = StoredReplyFormat.Read(stored);

        Assert.Equal((caller, Reason.Forbidden, "forbidden: Nö."), (StoredReplyFormat.ReadCaller(stored), read.Reason, read.Detail));
        Assert.Equal("{}"u8.ToArray(), read.Payload.ToArray());
        Assert.Equal([0, (byte)'1'], StoredReplyFormat.Write(Reply.With("1"u8.ToArray())));
    }
}
