using Mesh.Tests.Layers;

namespace Mesh.FunctionalTests.Tools;

/// <summary>The folders of a project have no cyclic dependencies.</summary>
public sealed class FolderCycleTests
{
    public static TheoryData<string> Projects => [.. SourceUses.ListProductProjects().Except(["Mesh.Actors"]), "tools/Mesh.Faults"];

    [Fact]
    public void Folders_OfTheRuntime_HaveNoCycle()
    {
        var uses = SourceUses.FindAll("Mesh.Actors", SourceUses.Read("Mesh.Actors"));

        Assert.True(uses.Length > 5_000, $"Only {uses.Length} uses were found.");
        AssertNoCycle(uses);
    }

    [Theory]
    [MemberData(nameof(Projects))]
    public void Folders_OfAnotherProject_HaveNoCycle(string project) =>
        AssertNoCycle(SourceUses.FindAll(Path.GetFileName(project).Replace("Mesh.Pbm", "pbm"), SourceUses.Read(project)));

    [Fact]
    public void Check_TwoFoldersThatUseEachOther_AreFound()
    {
        var uses = SourceUses.FindAll("Mesh.Actors", new Dictionary<string, string>
        {
            ["Primitives/Low.cs"] = "namespace Mesh.A; class Low { object? Wrong() => new Mesh.B.High(); }",
            ["Hosting/High.cs"] = "namespace Mesh.B; class High { Mesh.A.Low? _right; }",
        });

        Assert.Equal(["Hosting -> Primitives", "Primitives -> Hosting"], FindCycles(uses).Select(cycle => cycle.Split(':')[0]));
    }

    [Theory]
    [InlineData("Layer/State/Stored", "Layer/Store", "Layer/State", "Layer/State -> Layer/Store")]
    [InlineData("Layer/State/Stored", "Layer", "Layer/State/Memory", "Layer/State -> Layer/*.cs")]
    public void Check_CycleThroughASubfolder_IsFound(string first, string second, string third, string expected)
    {
        var uses = SourceUses.FindAll("Mesh.Actors", new Dictionary<string, string>
        {
            [$"{first}/First.cs"] = "class First { Second? _next; }",
            [$"{second}/Second.cs"] = "class Second { Third? _next; }",
            [$"{third}/Third.cs"] = "class Third;",
        });

        Assert.Contains($"{expected}: {first}/First.cs:1 uses Second of {second}/Second.cs", FindCycles(uses));
    }

    private static void AssertNoCycle(IEnumerable<SourceUse> uses)
    {
        var cycles = FindCycles(uses);
        Assert.True(cycles.Length == 0, $"These folders use each other:\n{string.Join('\n', cycles)}");
    }

    /// <summary>Returns the dependencies that form cycles, each with an example, by repeatedly removing the ends of chains.</summary>
    private static string[] FindCycles(IEnumerable<SourceUse> uses)
    {
        var left = uses.Select(LiftToSiblings).DistinctBy(use => (use.From, use.To)).ToHashSet();
        while (left.RemoveWhere(use => !left.Any(next => next.From == use.To) || !left.Any(previous => previous.To == use.From)) > 0)
        {
        }

        return [.. left.Select(use => $"{use.From} -> {use.To}: {use.Where}").Order(StringComparer.Ordinal)];
    }

    /// <summary>
    /// Attributes a use to the two children of the closest common folder, so that a folder and its subfolders count as one. The common
    /// folder's own files count as one more child.
    /// </summary>
    private static SourceUse LiftToSiblings(SourceUse use)
    {
        string[] from = [.. use.From.Split('/', StringSplitOptions.RemoveEmptyEntries), "*.cs"];
        string[] to = [.. use.To.Split('/', StringSplitOptions.RemoveEmptyEntries), "*.cs"];
        var depth = from.AsSpan().CommonPrefixLength(to) + 1;
        return use with { From = string.Join('/', from[..depth]), To = string.Join('/', to[..depth]) };
    }
}
