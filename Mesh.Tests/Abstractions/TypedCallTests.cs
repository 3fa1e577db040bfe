using System.Text;
using CsCheck;
using Mesh.Keys;
using Mesh.Tests.Support;
using Mesh.TypedServices;

namespace Mesh.Tests.Abstractions;

/// <summary>Calls as bytes: from a caller's arguments to those of the service.</summary>
[Fast]
public sealed class TypedCallTests
{
    private static readonly ContractMethod Method = ServiceContract.Of(typeof(ISample)).Contract!.Find("take")!;

    private static readonly Gen<object?[]> Arguments = Gen.Select(
        Texts.OfAll(0, 50), Gen.Int, Gen.Nullable(Gen.Double[-1e9, 1e9]), Gen.Enum<DayOfWeek>(), Texts.OfAll(0, 20).Array[0, 5],
        (text, count, share, day, names) => new object?[] { text, count, share, day, new Part(names) });

    [Fact]
    public void ArgumentsArriveAsTheyWere() => Arguments.Seeded().Sample(arguments =>
    {
        var payload = Method.Arguments.Write(TypedCall.ToPayload(Method.Name, default), [.. arguments, CancellationToken.None]);

        Assert.True(TypedCall.TryRead(payload, out var name, out var format, out var json));
        Assert.Equal(Method.Name, Encoding.UTF8.GetString(name));
        Assert.True(format.IsEmpty);
        var read = ArgumentReader.Read(Method, json, out var fault);
        Assert.Null(fault);
        Assert.Equal(arguments[..4], read![..4]);
        Assert.Equal(((Part)arguments[4]!).Names, ((Part)read[4]!).Names);
    });

    [Fact]
    public void NoBytesMakeTheReaderThrow() => Gen.Byte.Array[0, 40].Seeded().Sample(bytes =>
    {
        if (TypedCall.TryRead(bytes, out _, out _, out var json))
        {
            ArgumentReader.Read(Method, json, out _);
        }

        Assert.Null(ArgumentReader.Read(Method, bytes, out var fault));
        Assert.NotNull(fault);
    });

    [Theory]
    [InlineData("""{"text":"a","count":2,"share":null,"day":"Friday","part":{"names":[]}}""")]
    [InlineData("""{"part":{"names":[]},"DAY":5,"COUNT":"2","more":{"a":[1]},"text":"a"}""")]
    [InlineData("", "text is missing", "take", "text (String), count (Int32), share (Double?), day (DayOfWeek), part (Part).")]
    [InlineData("[]", "must be a JSON object", "take takes")]
    [InlineData("{", "not a valid JSON object: ")]
    [InlineData("""{"text":null}""", "text is null", "type String")]
    [InlineData("""{"text":"a","count":"two"}""", "count cannot be read", "type Int32")]
    [InlineData("""{"part":{"names":[7]}}""", "part.names[0] cannot be read", "type Part")]
    public void AFaultNamesTheArgument(string json, params string[] expected)
    {
        var arguments = ArgumentReader.Read(Method, Encoding.UTF8.GetBytes(json), out var fault);

        Assert.Equal(expected is [], arguments is not null);
        if (arguments is null)
        {
            Mentions.All(fault, expected);
        }
    }

    [Theory]
    [InlineData("sold-out: No tea: come back on Monday.", "sold-out", "No tea: come back on Monday.")]
    [InlineData("Nobody sells tea: try cups.", "unprocessable", "Nobody sells tea: try cups.")]
    [InlineData(": ", "unprocessable", ": ")]
    public void ARefusalHasTheCodeOfItsService(string detail, string code, string text)
    {
        var reply = TypedReply.From(new RequestResult { Outcome = Outcome.Refused, Reason = Reason.Unprocessable, Detail = detail });

        Assert.Equal((false, code, text), (reply.IsReplied, reply.Code, reply.Text));
    }

    [Fact]
    public void AnyOtherEndHasTheNameOfItsReason()
    {
        var result = new RequestResult { Outcome = Outcome.Rejected, Reason = Reason.Overloaded, Detail = "busy: later" };

        Assert.Equal(("overloaded", "busy: later"), (TypedReply.From(result).Code, TypedReply.From(result).Text));
    }

    [Theory]
    [InlineData("Not a code")]
    [InlineData("")]
    public void ACodeThatNoProgramCouldCompareIsRefused(string code) =>
        Assert.Throws<ArgumentException>(() => MeshException.Refused(code, "text"));

    public sealed record Part(string[] Names);

    [MeshService("sample")]
    public interface ISample
    {
        Task Take(string text, int count, double? share, DayOfWeek day, Part part, CancellationToken cancellation);
    }
}
