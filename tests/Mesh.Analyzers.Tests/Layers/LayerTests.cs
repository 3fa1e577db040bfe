namespace Mesh.Tests.Layers;

/// <summary>The top-level folders of Mesh.Actors are layers, and each may use only the layers below it.</summary>
/// <remarks>This test is in the analyzer's test project because it also needs the C# compiler.</remarks>
public sealed class LayerTests
{
    private static readonly string[] TypedServiceLayers =
        ["Broadcasting", "Capabilities", "Invoking", "Persistence", "MailDelivery", "Querying", "KeyHandlers", "Schedules"];

    /// <summary>The layers from the lowest up, as <c>docs/internals/architecture.md</c> describes them.</summary>
    private static readonly string[] Layers =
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
        .. TypedServiceLayers,
        "Administration",
        "Hosting",
    ];

    [Fact]
    public void Folders_OfTheRuntime_AreTheLayers() =>
        Assert.Equal(Layers.Order(), SourceUses.Read("Mesh.Actors").Keys.Select(path => path.Split('/')[0]).Distinct().Order());

    [Fact]
    public void Layer_Uses_OnlyLowerLayers() => Assert.Empty(FindUsesOfHigherLayers(SourceUses.Read("Mesh.Actors")));

    /// <summary>A <c>using</c> directive then shows each dependency. Public types are in the namespace <c>Mesh</c>.</summary>
    [Fact]
    public void File_InALayerOfTypedServices_HasTheLayersNamespace() => Assert.Empty(
        from source in SourceUses.Read("Mesh.Actors")
        let layer = source.Key.Split('/')[0]
        let expected = source.Value.Contains("\npublic ", StringComparison.Ordinal) ? "Mesh" : $"Mesh.{layer}"
        where TypedServiceLayers.Contains(layer) && !source.Value.Contains($"namespace {expected};", StringComparison.Ordinal)
        select $"{source.Key} must be in {expected}");

    [Fact]
    public void Check_EachLayerUsesTheNext_FindsEveryUse()
    {
        var sources = Layers.Index().ToDictionary(
            layer => $"{layer.Item}/Part/Class.cs", layer => $"class Class{layer.Index} {{ Class{layer.Index + 1}? _wrong; }}");

        Assert.Equal(Layers[..^1].Order(), FindUsesOfHigherLayers(sources).Select(use => use.Split('/')[0]).Order());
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

        Assert.Equal($"Primitives/Low.cs:1 uses {name} of Hosting/High.cs", Assert.Single(FindUsesOfHigherLayers(sources)));
    }

    private static IEnumerable<string> FindUsesOfHigherLayers(Dictionary<string, string> sources) =>
        SourceUses.FindByName("Mesh.Actors", sources, (user, declarer) => GetLevel(declarer) > GetLevel(user)).Select(use => use.Where);

    private static int GetLevel(string folder) => Array.IndexOf(Layers, folder.Split('/')[0]);
}
