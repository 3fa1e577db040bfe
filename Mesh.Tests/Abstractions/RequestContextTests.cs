using System.Security.Claims;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Tests.Abstractions;

public sealed class RequestContextTests
{
    [Fact]
    public void Add_ContextAtTheLimit_IsNotCompressed()
    {
        const string Frame = """{"identity":{"user":""}}""";

        var context = Create(RequestContext.MaxBytes - Frame.Length);

        Assert.Equal(RequestContext.MaxBytes, context.Json.Length);
        Assert.Equal(context.ToReadableJson(), context.Json.ToArray());
    }

    [Fact]
    public void Add_LargerContext_IsOneCompressedIdentity()
    {
        var context = RequestContext.Add(Create(10_000), new("trace", identifiesCaller: false, "7"u8.ToArray()));

        var section = Assert.Single(JsonNode.Parse(context.Json)!.AsObject());

        Assert.InRange(context.Json.Length, 1, RequestContext.MaxBytes);
        Assert.Equal(("identity", "mesh-compressed"), (section.Key, Assert.Single(section.Value!.AsObject()).Key));
    }

    [Fact]
    public void Parse_CompressedContext_HasTheSameValuesAndIdentity()
    {
        var sent = Create(10_000);

        var received = RequestContext.Parse(RequestContext.Add(sent, new("trace", identifiesCaller: false, "7"u8.ToArray())).Json)!;

        Assert.Equal(
            [("trace", false, 1), ("user", true, 10_002)],
            received.Values.Select(value => (value.Name, value.IdentifiesCaller, value.Json.Length)));
        Assert.Equal(sent.Identity, received.Identity);
    }

    [Fact]
    public void Parse_ValueThatRelease13HasAdded_ReplacesTheCompressedValue()
    {
        var json = JsonNode.Parse(Create(10_000).Json)!;
        json["identity"]!["user"] = "ben";

        var context = RequestContext.Parse(JsonSerializer.SerializeToUtf8Bytes(json))!;

        Assert.Equal("""{"identity":{"user":"ben"}}""", Encoding.UTF8.GetString(context.ToReadableJson()));
    }

    [Theory]
    [InlineData("7")]
    [InlineData("\"not base64\"")]
    [InlineData("\"AAAAAAAA\"")]
    public void Parse_DamagedCompressedValue_ReturnsNull(string value) =>
        Assert.Null(RequestContext.Parse(Encoding.UTF8.GetBytes($$$"""{"identity":{"mesh-compressed":{{{value}}}}}""")));

    [Fact]
    public void Add_UserWithRandomRoles_FitsWith100AndNotWith200()
    {
        var type = new ContextType<MeshUser>(MeshUser.ContextName, identifiesCaller: true, ContractJson.Options);
        var roles = Enumerable.Range(0, 200)
            .Select(number => new Claim(ClaimTypes.Role, $"{new Guid(SHA256.HashData(BitConverter.GetBytes(number)).AsSpan(0, 16))}"))
            .ToArray();

        Assert.Equal(100, type.Read(RequestContext.Parse(CreateFor(roles[..100]).Json))!.Claims.Length);
        Assert.Throws<ArgumentException>(() => CreateFor(roles));

        RequestContext CreateFor(Claim[] claims) => type.AddTo(null, MeshUser.From(new(new ClaimsIdentity(claims, "test"))));
    }

    [Fact]
    public void Add_BeyondTheExpandedLimit_Throws() => Assert.Throws<ArgumentException>(() => Create(CompressedContext.MaxExpandedBytes));

    private static RequestContext Create(int length) =>
        RequestContext.Add(null, new("user", identifiesCaller: true, Encoding.UTF8.GetBytes($"\"{new string('x', length)}\"")));
}
