namespace Mesh.Analyzers.Tests;

public sealed class IndexedPropertyAnalyzerTests
{
    [Theory]
    [InlineData("[Indexed] public bool Value => Due < DateTime.UtcNow;", "DateTime.UtcNow")]
    [InlineData("[Indexed] public int Value { get { return Age(); } } int Age() => (Today - Due).Days; DateTime Today => DateTime.Today;", "DateTime.Today")]
    [InlineData("[Indexed] public bool Value => Due.Year > Limit; public static int Limit { get; set; }", "Limit")]
    [InlineData("[Indexed] public int Value => Due.ToLocalTime().Day;", "Due.ToLocalTime()")]
    [InlineData("[Indexed] public int Value => Name.GetHashCode();", "Name.GetHashCode()")]
    public async Task Getter_ReadsAmbientState_WarnsAndNamesIt(string members, string cause)
    {
        var finding = Assert.Single(await AnalyzeAsync(members));

        Assert.Contains("warning MESH104: The index of 'Value'", finding, StringComparison.Ordinal);
        Assert.Contains($"uses '{cause}'", finding, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("[Indexed] public DateTime Created { get; init; } = DateTime.UtcNow; [Indexed] public int Year => Created.Year;")]
    [InlineData("[Indexed] public string Value => Name.ToLowerInvariant() + Due.AddDays(30).Month;")]
    [InlineData("public bool IsOverdue => Due < DateTime.UtcNow;")]
    public async Task Index_DependsOnlyOnTheState_IsAccepted(string members) => Assert.Empty(await AnalyzeAsync(members));

    private static Task<string[]> AnalyzeAsync(string members) => AnalyzerTests.AnalyzeAsync(
        $"record Invoice(DateTime Due, string Name) {{ {members} }}", new IndexedPropertyAnalyzer());
}
