using System.Text;
using Mesh.Keys;
using Mesh.TypedServices;

namespace Mesh.Tests.Keys;

public sealed class MissingValuesTests
{
    [MeshService("readers")]
    public interface IReaders
    {
        ValueTask Add(Reader reader);
    }

    [Theory]
    [InlineData("""{"reader":{"name":null,"größe":1}}""", "reader.name is null")]
    [InlineData("""{"reader":{"größe":1}}""", "reader.name is missing")]
    public void Validate_BesideANameThatIsNotUtf8_StillFindsTheMissingValue(string json, string expected) =>
        Assert.StartsWith(expected, Validate(Encoding.Latin1.GetBytes(json), ignoresCase: true), StringComparison.Ordinal);

    [Theory]
    [InlineData("""{"reader":{"Name":"Anna"}}""", true, true)]
    [InlineData("""{"reader":{"Name":"Anna"}}""", false, false)]
    [InlineData("""{"reader":{"name":"Anna","Name":null}}""", true, false)]
    [InlineData("""{"reader":{"name":"Anna","Name":null}}""", false, true)]
    [InlineData("""{"reader":{"name":null,"NAME":"Anna"}}""", true, true)]
    public void Validate_NameInAnotherCase_FollowsTheSerializer(string json, bool ignoresCase, bool isValid) =>
        Assert.Equal(isValid, Validate(Encoding.UTF8.GetBytes(json), ignoresCase) is null);

    private static string? Validate(byte[] arguments, bool ignoresCase)
    {
        var json = ContractJson.With(options => options.PropertyNameCaseInsensitive = ignoresCase);
        return MissingValues.Validate(ServiceContract.Of(typeof(IReaders), json).Contract!.Methods.Single(), arguments);
    }

    public sealed record Reader(string Name);
}
