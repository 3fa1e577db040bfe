using Akka.Configuration;
using Mesh.Configuration;
using Mesh.Primitives;

namespace Mesh.Tests.Primitives;

public sealed class MergedConfigTests
{
    [Theory]
    [InlineData("a { b = 1, c.d = 2 }", "f = 5, a { b = 3, c.e = 4 }")]
    [InlineData("a.b = [1]", "a.b = [2, 3]")]
    [InlineData("a.b = []", "a.b = [2]")]
    [InlineData("a.b = 1", "a.b.c = 2")]
    [InlineData("a.b.c = 1", "a.b = 2")]
    [InlineData("a {}", "a.b = 2")]
    [InlineData("", "a.b = 2")]
    [InlineData("a.b = 1", "")]
    public void WithFallback_TwoLayers_HasTheSameValuesAsAkka(string upper, string lower)
    {
        var expected = ConfigurationFactory.ParseString(upper).WithFallback(lower);

        var merged = MergedConfig.Create(ConfigurationFactory.ParseString(upper)).WithFallback(lower);

        Assert.Equal(expected.Root.ToString(), merged.Root.ToString());
        Assert.Equal(expected.GetConfig("a").Root.ToString(), merged.GetConfig("a").Root.ToString());
        Assert.Null(merged.GetConfig("missing"));
        Assert.Null(merged.Fallback);
    }

    [Fact]
    public void Load_FilesAndVariables_DoNotChangeTheSharedReference()
    {
        var before = MeshConfig.Reference(_ => null).Root.ToString();

        var (config, _) = MeshConfig.Load([new("node.conf", "mesh.node.name = other")], name => name == "MESH_PORT" ? "1" : null);

        Assert.Equal(("other", 1), (config!.GetString("mesh.node.name"), config.GetInt("mesh.node.port")));
        Assert.Equal(before, MeshConfig.Reference(_ => null).Root.ToString());
    }
}
