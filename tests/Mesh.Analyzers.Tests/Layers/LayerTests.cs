using System.Text.RegularExpressions;

namespace Mesh.Tests.Layers;

/// <summary>The top-level folders of Mesh.Actors are layers, and each may use only the layers below it.</summary>
/// <remarks>This test is in the analyzer's test project because it also needs the C# compiler.</remarks>
public sealed class LayerTests
{
    private const int MaxFilesInFolder = 30;

    /// <summary>The layers from the lowest up. The two largest layers are listed by their folders, which have an order too.</summary>
    private static readonly string[] Levels =
    [
        "Primitives",
        "Membership",
        "FailureDetection",
        "Services",
        "Transport",
        "Routing",
        "Keys/UnitOfWork",
        "Keys/Versioning",
        "Keys/Indexes",
        "Keys/State",
        "Keys/Collections",
        "Keys/CallInfo",
        "Keys/Actors",
        "Keys/Filters",
        "Keys/RequestContext",
        "Keys/RecordedMessages",
        "Keys/Reminders",
        "Keys/Pauses",
        "Keys/Store",
        "Keys/Client",
        "Keys/Lifecycle",
        "Keys/Streams",
        "Keys/Methods",
        "Keys/Timers",
        "Keys/ApplicationTables",
        "Keys/Commits",
        "Keys/Calls",
        "Keys/RowReads",
        "Keys/Queries",
        "Background/Rows",
        "Background/Failures",
        "Background/Crashes",
        "Background/Jobs",
        "Background/Events",
        "Background/Outbox",
        "Background/Admission",
        "Background/Messages",
        "Background/JobWorkers",
        "Background/KeyFeatures",
        "Background/Schedules",
        "Background/Sweeps",
        "Administration",
        "Hosting",
    ];

    private static readonly string[] Layers = [.. Levels.Select(GetLayer).Distinct()];

    [Fact]
    public void Folders_OfTheRuntime_AreTheLevels() =>
        Assert.Equal(Levels.Order(), SourceUses.Read("Mesh.Actors").Keys.Select(GetLevel).Distinct().Order());

    [Fact]
    public void Level_Uses_OnlyLowerLevels() => Assert.Empty(FindUsesOfHigherLevels(SourceUses.Read("Mesh.Actors")));

    [Fact]
    public void Folder_OfAnyProject_IsSmallEnoughToScan()
    {
        var solution = File.ReadAllText(Path.Combine(SourceUses.Repository, "Mesh.sln")).Replace('\\', '/');
        var projects = Regex.Matches(solution, @"""([^""]+)/[^/""]+\.csproj""").Select(match => match.Groups[1].Value).ToArray();

        Assert.Contains("libraries/Mesh.Storage", projects);
        Assert.Empty(
            from project in projects
            from folder in SourceUses.Read(project).Keys.CountBy(SourceUses.FolderOf)
            where folder.Value > MaxFilesInFolder
            select $"{project}/{folder.Key} has {folder.Value} source files, and the maximum is {MaxFilesInFolder}. Give a subject its own subfolder.");
    }

    [Fact]
    public void TestFolder_OfALayer_ExistsInTheRuntime() => Assert.Empty(
        from folder in SourceUses.Read("Mesh.Tests").Keys.Select(SourceUses.FolderOf).Distinct()
        where Layers.Contains(GetLayer(folder)) && !IsFolderOfTheRuntime(folder)
        select $"Mesh.Tests/{folder} mirrors no folder of Mesh.Actors");

    /// <summary>The order of the projects keeps the runtime from using the gateway's types, but not from declaring such types again.</summary>
    [Fact]
    public void Runtime_OfUpstreams_DeclaresOnlyTheTypeThatStoredFilesName() => Assert.Equal(
        ["UpstreamEntry"],
        from source in SourceUses.Read("Mesh.Actors").Values
        from declaration in Regex.Matches(source, @"\b(?:class|record|struct|interface|enum) (\w*Upstream\w*)")
        select declaration.Groups[1].Value);

    [Fact]
    public void ArchitecturePage_Layers_AreInTheirOrder() => Assert.Equal(Layers, ReadTable("Layers"));

    [Fact]
    public void ArchitecturePage_FoldersOfFeatures_Exist()
    {
        var folders = ReadTable("Where a feature is");

        Assert.NotEmpty(folders);
        Assert.All(folders, folder => Assert.True(IsFolderOfTheRuntime(folder)));
    }

    /// <summary>A <c>using</c> directive then shows each dependency. Public types are in the namespace <c>Mesh</c>.</summary>
    [Fact]
    public void File_InALayerOfTypedServices_HasTheLayersNamespace() => Assert.Empty(
        from source in SourceUses.Read("Mesh.Actors")
        let layer = GetLayer(source.Key)
        let expected = source.Value.Contains("\npublic ", StringComparison.Ordinal) ? "Mesh" : $"Mesh.{layer}"
        where layer is "Keys" or "Background" && !source.Value.Contains($"namespace {expected};", StringComparison.Ordinal)
        select $"{source.Key} must be in {expected}");

    [Fact]
    public void Check_EachLevelUsesTheNext_FindsEveryUse()
    {
        var sources = Levels.Index().ToDictionary(
            level => $"{level.Item}/Part/Class.cs", level => $"class Class{level.Index} {{ Class{level.Index + 1}? _wrong; }}");

        Assert.Equal(Levels[..^1].Order(), FindUsesOfHigherLevels(sources).Select(GetLevel).Order());
    }

    [Theory]
    [InlineData("new Mesh.B.High()", "High")]
    [InlineData("1.Twice()", "Twice")]
    public void Check_UseOfAHigherLayer_IsFound(string expression, string name)
    {
        var sources = new Dictionary<string, string>
        {
            ["Primitives/Low.cs"] = $"using Mesh.B; namespace Mesh.A; class Low {{ object? Wrong() => {expression}; }}",
            ["Hosting/High.cs"] = "namespace Mesh.B; class High { Mesh.A.Low? _right; } static class Numbers { internal static int Twice(this int n) => 2 * n; }",
        };

        Assert.Equal($"Primitives/Low.cs:1 uses {name} of Hosting/High.cs", Assert.Single(FindUsesOfHigherLevels(sources)));
    }

    private static IEnumerable<string> FindUsesOfHigherLevels(Dictionary<string, string> sources) =>
        SourceUses.FindByName("Mesh.Actors", sources, (user, declarer) => GetRank(declarer) > GetRank(user)).Select(use => use.Where);

    private static int GetRank(string folder) => Array.IndexOf(Levels, GetLevel(folder));

    private static string GetLevel(string path) =>
        Levels.Contains(GetLayer(path)) ? GetLayer(path) : string.Join('/', path.Split('/').Take(2));

    private static string GetLayer(string path) => path.Split('/')[0];

    private static bool IsFolderOfTheRuntime(string folder) => Directory.Exists(Path.Combine(SourceUses.Repository, "Mesh.Actors", folder));

    /// <summary>Returns the names from the cells that contain only code, in one section of the architecture page.</summary>
    private static string[] ReadTable(string heading)
    {
        var page = File.ReadAllText(Path.Combine(SourceUses.Repository, "docs/internals/architecture.md"));
        var section = page.Split("\n## ").Single(text => text.StartsWith(heading, StringComparison.Ordinal));
        var cells = Regex.Matches(section, @"\| (?:`([\w/]+)`(?:, )?)+ \|");
        return [.. cells.SelectMany(cell => cell.Groups[1].Captures).Select(name => name.Value)];
    }
}
