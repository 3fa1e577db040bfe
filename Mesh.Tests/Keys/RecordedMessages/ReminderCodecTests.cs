using System.Text;
using Mesh.Contracts;
using Mesh.Keys;

namespace Mesh.Tests.Keys;

public sealed class ReminderCodecTests
{
    private const string Context = """{"identity":{"caller":{"tenant":"acme"}},"optional":{"trace":7}}""";

    [Theory]
    [InlineData("{}", "")]
    [InlineData("""{"a":{"$mesh":1},"b":[1.50,"}"]}""", ""","a":{"$mesh":1},"b":[1.50,"}"]""")]
    public void Write_CallWithAContext_HasTheStoredFormatAndIsReadBack(string arguments, string rest)
    {
        var call = new StoredCall("add", Encoding.UTF8.GetBytes(arguments)) { Context = RequestContext.Parse(Encoding.UTF8.GetBytes(Context)) };

        var (method, stored) = ReminderCodec.Write(call);
        var read = ReminderCodec.Read(method, stored)!.Value;

        Assert.Equal(("v2:add", "{\"$mesh\":{\"context\":" + Context + "}" + rest + "}"), (method, Encoding.UTF8.GetString(stored)));
        Assert.Equal(("add", arguments, Context), (read.Method, Encoding.UTF8.GetString(read.Arguments), Encoding.UTF8.GetString(read.Context!.Json)));
    }

    [Fact]
    public void Read_MethodWithoutThePrefix_IgnoresAnEnvelopeInTheArguments() =>
        Assert.Null(ReminderCodec.Read("add", Encoding.UTF8.GetBytes("{\"$mesh\":{\"context\":" + Context + "}}"))!.Value.Context);

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"$mesh":1}""")]
    [InlineData("""{"$mesh":{"context":[]}}""")]
    [InlineData("""{"$mesh":{"context":{"identity":{"Not A Name":1}}}}""")]
    public void Read_EditedEnvelope_ReturnsNull(string arguments) => Assert.Null(ReminderCodec.Read("v2:add", Encoding.UTF8.GetBytes(arguments)));
}
