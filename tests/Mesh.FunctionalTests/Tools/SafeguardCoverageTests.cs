using System.Text.RegularExpressions;
using Mesh.Faults.Cli;
using Mesh.Faults.Scenarios;
using Mesh.Tests.Layers;

namespace Mesh.FunctionalTests.Tools;

/// <summary>Finds a safeguard that was added without a test.</summary>
public sealed partial class SafeguardCoverageTests
{
    private static readonly string[] TestProjects = ["Mesh.Tests", "tests/Mesh.Storage.Tests", "tests/Mesh.Workflows.Tests", "tests/Mesh.FunctionalTests/Hosting"];

    [Fact]
    public void Safeguard_WithoutAFaultScenario_IsNamedInATest()
    {
        var withoutScenario = SafeguardNames.Without(string.Join(',', SafeguardProof.All.Select(proof => proof.Safeguard)));
        var named = TestProjects.SelectMany(SourceUses.Read)
            .Where(file => file.Key.EndsWith("Tests.cs", StringComparison.Ordinal))
            .SelectMany(file => SafeguardName().Matches(Comment().Replace(file.Value, "")))
            .Select(match => Enum.Parse<Safeguard>(match.Groups[1].Value));

        Assert.Empty(Enum.GetValues<Safeguard>().Where(withoutScenario.IsOn).Except(named));
    }

    [GeneratedRegex("//.*")]
    private static partial Regex Comment();

    [GeneratedRegex(@"\bSafeguard\.(\w+)")]
    private static partial Regex SafeguardName();
}
