using System.Runtime.CompilerServices;
using System.Xml.Linq;
using Mesh.Tests.Support;

namespace Mesh.Tests.Projects;

/// <summary>The projects of the product are layers. Tests, tools and samples may use all of them.</summary>
[Fast]
public sealed class ProjectOrderTests
{
    /// <summary>From the lowest layer up.</summary>
    private static readonly string[] Projects =
    [
        "libraries/Mesh.Analyzers",
        "libraries/Mesh.Abstractions",
        "libraries/Mesh.Client",
        "libraries/Mesh.Identity",
        "libraries/Mesh.Inspection",
        "libraries/Mesh.Storage",
        "Mesh.Pbm",
        "Mesh.Actors",
        "libraries/Mesh.MessagePack",
        "libraries/Mesh.Workflows",
        "libraries/Mesh.EntityFrameworkCore",
        "libraries/Mesh.AkkaJournal",
        "libraries/Mesh.TestKit",
        "libraries/Mesh.Gateway",
        "Mesh.Node",
    ];

    [Fact]
    public void Projects_OfTheProduct_AreAllListed() => Assert.Equal(
        Projects.Append("Mesh.Tests").Select(project => GetPath(project)).Order(),
        Directory.GetDirectories(GetPath("."))
            .Concat(Directory.GetDirectories(GetPath("libraries")))
            .Where(folder => Directory.EnumerateFiles(folder, "*.csproj").Any())
            .Order());

    [Fact]
    public void Project_References_OnlyLowerProjects() => Assert.Empty(
        from project in Projects
        let folder = GetPath(project)
        from reference in XDocument.Load(Directory.GetFiles(folder, "*.csproj").Single()).Descendants("ProjectReference")
        let used = Path.GetDirectoryName(Path.GetFullPath(reference.Attribute("Include")!.Value, folder))
        where !Projects.TakeWhile(lower => lower != project).Any(lower => GetPath(lower) == used)
        select $"{project} references {used}");

    private static string GetPath(string name, [CallerFilePath] string here = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(here)!, "../..", name));
}
