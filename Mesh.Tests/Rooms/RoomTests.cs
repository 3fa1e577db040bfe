using System.Runtime.CompilerServices;
using System.Xml.Linq;
using Mesh.Tests.Support;

namespace Mesh.Tests.Rooms;

/// <summary>
/// The projects of the product are layers, and so are the folders of Mesh.Actors: each may use only those before it in its list.
/// </summary>
[Slow]
public sealed class RoomTests
{
    /// <summary>From the lowest layer up, as <c>docs/internals/architecture.md</c> describes them.</summary>
    private static readonly string[] Rooms =
    [
        "Primitives",
        "Contracts",
        "Telemetry",
        "Membership",
        "FailureDetection",
        "Services",
        "Transport",
        "Routing",
        "Upstreams",
        "TypedServices",
        "Administration",
        "Hosting",
    ];

    /// <summary>Likewise; tests, tools and samples may use them all.</summary>
    private static readonly string[] Projects =
    [
        "libraries/Mesh.Analyzers",
        "Mesh.Abstractions",
        "Mesh.Client",
        "libraries/Mesh.Identity",
        "libraries/Mesh.Inspection",
        "libraries/Mesh.Storage",
        "Mesh.Pbm",
        "Mesh.Actors",
        "Mesh.MessagePack",
        "Mesh.Workflows",
        "Mesh.TestKit",
        "Mesh.Gateway",
        "Mesh.Node",
    ];

    private static readonly Lazy<Dictionary<string, string>> Sources = new(() => SourceUses.Read(ProjectOf("Mesh.Actors")));
    private static readonly Lazy<SourceUse[]> Uses = new(() => SourceUses.Between("Mesh.Actors", Sources.Value));

    public static TheoryData<string> OtherProjects => [.. Projects.Except(["Mesh.Actors"]), "tools/Mesh.Faults"];

    [Fact]
    public void EachProjectOfTheProductIsListed() => Assert.Equal(
        Projects.Append("Mesh.Tests").Select(project => ProjectOf(project)).Order(),
        Directory.GetDirectories(ProjectOf("."))
            .Concat(Directory.GetDirectories(ProjectOf("libraries")))
            .Where(folder => Directory.EnumerateFiles(folder, "*.csproj").Any())
            .Order());

    [Fact]
    public void AProjectReferencesOnlyThoseAboveIt() => Assert.Empty(
        from project in Projects
        let folder = ProjectOf(project)
        from reference in XDocument.Load(Directory.GetFiles(folder, "*.csproj").Single()).Descendants("ProjectReference")
        let used = Path.GetDirectoryName(Path.GetFullPath(reference.Attribute("Include")!.Value, folder))
        where !Projects.TakeWhile(above => above != project).Any(above => ProjectOf(above) == used)
        select $"{project} references {used}");

    [Fact]
    public void EachFolderIsARoom() => Assert.Equal(
        Rooms.Order(), Sources.Value.Keys.Select(path => path.Split('/')[0]).Distinct().Order());

    [Fact]
    public void ARoomUsesOnlyThoseAboveIt()
    {
        Assert.True(Uses.Value.Length > 5_000, $"only {Uses.Value.Length} uses were found");
        Assert.Empty(Against(Uses.Value));
    }

    [Fact]
    public void NoTwoFoldersUseEachOtherNotEvenByWayOfOthers() => Assert.Empty(CirclesIn(Uses.Value));

    [Theory]
    [MemberData(nameof(OtherProjects))]
    public void NorDoTheyInOtherProjects(string project) => Assert.Empty(CirclesIn(
        SourceUses.Between(Path.GetFileName(project).Replace("Mesh.Pbm", "pbm"), SourceUses.Read(ProjectOf(project)))));

    [Fact]
    public void OneLineThatBreaksTheRuleIsFound()
    {
        var uses = SourceUses.Between("Mesh.Actors", new Dictionary<string, string>
        {
            ["Primitives/Low.cs"] = "namespace Mesh.A; class Low { object? Wrong() => new Mesh.B.High(); }",
            ["Hosting/High.cs"] = "namespace Mesh.B; class High { Mesh.A.Low? _right; }",
        });

        Assert.Equal("Primitives/Low.cs:1 uses High of Hosting/High.cs", Assert.Single(Against(uses)));
        Assert.Equal(["Hosting", "Primitives"], CirclesIn(uses));
    }

    private static string[] Against(IEnumerable<SourceUse> uses) =>
        [.. uses.Where(use => PlaceOf(use.To) > PlaceOf(use.From)).Select(use => use.Where)];

    private static int PlaceOf(string folder) => Array.IndexOf(Rooms, folder.Split('/')[0]);

    /// <summary>
    /// Returns the folders that are part of a cycle or depend on one: repeatedly removes those that use none of the others.
    /// </summary>
    private static string[] CirclesIn(IEnumerable<SourceUse> uses)
    {
        var left = uses.Select(use => (use.From, use.To)).ToHashSet();
        while (left.RemoveWhere(use => !left.Any(other => other.From == use.To)) > 0)
        {
        }

        return [.. left.Select(use => use.From).Distinct().Order(StringComparer.Ordinal)];
    }

    private static string ProjectOf(string name, [CallerFilePath] string here = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(here)!, "../..", name));
}
