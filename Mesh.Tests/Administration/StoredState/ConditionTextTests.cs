using Mesh.Administration;
using Mesh.Keys;
using Mesh.TypedServices;

namespace Mesh.Tests.Administration;

/// <summary>The conditions of <c>state list --where</c>.</summary>
public sealed class ConditionTextTests
{
    private static readonly StateIndexes Indexes = StateIndexes.Get(typeof(Order), ContractJson.Options);

    [Theory]
    [InlineData(null, "")]
    [InlineData("  ", "")]
    [InlineData("cents = 1", "cents eq 1")]
    [InlineData(" cents==-1.5 ", "cents eq -1.5")]
    [InlineData("cents<1 and cents<=2 AND cents>3 and cents>=4", "cents lt 1, cents le 2, cents gt 3, cents ge 4")]
    [InlineData("name ^= an", "name startsWith \"an\"")]
    [InlineData("name != null", "name ne null")]
    [InlineData("placed >= 2026-12-01", "placed ge \"2026-12-01\"")]
    [InlineData("unknown = true", "unknown eq true")]
    public void Parse_ValidText_ReturnsItsConditions(string? text, string expected) => Assert.Equal(expected, Describe(text));

    [Theory]
    [InlineData("42", "42")]
    [InlineData("true", "true")]
    [InlineData("and", "and")]
    [InlineData("null", null)]
    [InlineData("\"null\"", "null")]
    [InlineData("\"\"", "")]
    [InlineData("\"a and b = \\\"c\\\"\"", "a and b = \"c\"")]
    public void Parse_StringMember_ReadsTheValueAsText(string value, string? expected) =>
        Assert.Equal(expected, Assert.Single(ConditionText.Parse($"Name = {value}", Indexes)).Value.GetString());

    [Theory]
    [InlineData("cents")]
    [InlineData("cents =")]
    [InlineData("= 1")]
    [InlineData("cents = 1 and")]
    [InlineData("cents = 1 or cents = 2")]
    [InlineData("cents = 1 cents = 2")]
    [InlineData("name = anna b")]
    [InlineData("name = \"anna")]
    [InlineData("name ==")]
    [InlineData("name >=")]
    [InlineData("name <>anna")]
    [InlineData("name =>anna")]
    [InlineData("name = \"C:\\data\"")]
    public void Parse_InvalidText_IsRefused(string text) =>
        Assert.Equal("invalid-query", Assert.Throws<MeshException>(() => ConditionText.Parse(text, Indexes)).Code);

    private static string Describe(string? text) =>
        string.Join(", ", ConditionText.Parse(text, Indexes).Select(condition => $"{condition.Member} {condition.Op} {condition.Value.GetRawText()}"));

    private sealed record Order([property: Indexed] string? Name, [property: Indexed] int Cents, [property: Indexed] DateOnly Placed);
}
