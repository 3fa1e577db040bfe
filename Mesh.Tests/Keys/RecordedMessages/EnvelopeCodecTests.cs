using System.Text;
using Mesh.Keys;

namespace Mesh.Tests.Keys;

public sealed class EnvelopeCodecTests
{
    private static readonly DateTimeOffset Noon = new(2027, 1, 2, 12, 0, 0, TimeSpan.Zero);
    private static readonly StoredCall Call = new("add", [.. "{}"u8]);

    [Theory]
    [InlineData("""{"context":{"identity":{"caller":{"tenant":"acme"}},"optional":{"trace":7}}}""")]
    [InlineData("""{"schedule":{"every":"01:00:00"}}""")]
    [InlineData("""{"due":"2027-01-02T12:00:00.0000001+00:00","reminder":"charge 1"}""")]
    [InlineData("""{"parent":{"job":7}}""")]
    [InlineData("""{"parent":{"job":7,"callee":true},"own":true,"sentAs":3}""")]
    [InlineData("""{"deletedIn":4,"keeps":["0af76519-16cd-43dd-8448-eb211c80319c"]}""")]
    [InlineData("""{"cancels":"0af76519-16cd-43dd-8448-eb211c80319c"}""")]
    public void Read_StoredFormat_IsWrittenUnchanged(string envelope) =>
        Assert.Equal(envelope, Encoding.UTF8.GetString(EnvelopeCodec.Write(Read(envelope)!.Value)!));

    [Fact]
    public void Write_ReplyAddress_IsReadBack()
    {
        var call = Call with { ReplyTo = new("order", "17", "$answer", "1", 100) };

        Assert.Equal(call.ReplyTo, EnvelopeCodec.Read(Call, EnvelopeCodec.Write(call))?.ReplyTo);
    }

    [Fact]
    public void Write_ColumnsHoldEverything_ReturnsNull() =>
        Assert.Null(EnvelopeCodec.Write(Call with { Label = "a", Delay = new(Noon.AddMilliseconds(1)), Links = new(), IsRouted = true }));

    [Fact]
    public void Read_UnknownMember_IgnoresIt() => Assert.Equal(Call, Read("""{"later":[1],"trace":"00"}"""));

    [Theory]
    [InlineData("[]")]
    [InlineData("""{"context":""")]
    [InlineData("""{"context":[],"own":true}""")]
    [InlineData("""{"replyTo":1}""")]
    [InlineData("""{"due":"soon"}""")]
    [InlineData("""{"sentAs":1.5}""")]
    [InlineData("""{"keeps":["a"]}""")]
    public void Read_EditedEnvelope_ReturnsNull(string envelope) => Assert.Null(Read(envelope));

    private static StoredCall? Read(string envelope) => EnvelopeCodec.Read(Call, Encoding.UTF8.GetBytes(envelope));
}
