using System.Runtime.CompilerServices;
using System.Xml.Linq;
using Mesh.Tests.Support;

namespace Mesh.Tests.Projects;

/// <summary>A test with <see cref="FastAttribute"/> would run in neither tier if <c>dotnet test</c> did not build its project.</summary>
[Fast]
public sealed class TestTierTests
{
    private static readonly string[] FoldersWithTests = ["Mesh.Tests", "tests", "samples"];

    [Fact]
    public void FastTier_Projects_AreThoseWithAFastTest()
    {
        var root = GetRoot();
        var listed = XDocument.Load(Path.Combine(root, "Directory.Solution.targets"))
            .Descendants("FastTestProject")
            .Select(project => Path.GetFileName(project.Attribute("Include")!.Value));

        var withFastTest = FoldersWithTests
            .SelectMany(folder => Directory.EnumerateFiles(Path.Combine(root, folder), "*.csproj", SearchOption.AllDirectories))
            .Where(HasFastTest)
            .Select(Path.GetFileName);

        Assert.Equal(listed.Order(), withFastTest.Order());
    }

    private static bool HasFastTest(string project) =>
        Directory.EnumerateFiles(Path.GetDirectoryName(project)!, "*.cs", SearchOption.AllDirectories)
            .SelectMany(File.ReadLines)
            .Any(line => line.TrimStart().StartsWith("[Fast", StringComparison.Ordinal));

    private static string GetRoot([CallerFilePath] string here = "") => Path.GetFullPath(Path.Combine(Path.GetDirectoryName(here)!, "../.."));
}
