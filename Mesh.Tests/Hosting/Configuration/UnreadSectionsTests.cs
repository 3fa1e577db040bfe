using Mesh.Configuration;
using Mesh.Hosting;
using Mesh.Primitives;
using Mesh.Tests.Support;

namespace Mesh.Tests.Hosting;

public sealed class UnreadSectionsTests
{
    [Theory]
    [InlineData("Mesh { node.name = berlin }", "mesh")]
    [InlineData("mehs.node.name = berlin", null)]
    [InlineData("mes.node.name = berlin", "mesh")]
    [InlineData("gateway { port = 32080 }", "mesh.gateway")]
    [InlineData("Node.port = 1", "mesh.node")]
    [InlineData("cmd.port = 1", "petabridge.cmd")]
    [InlineData("petabridge.comand.port = 1", "petabridge.cmd")]
    [InlineData("warehouse { port = 1 }", null)]
    public void ASectionThatNothingReadsIsFoundWithTheOneThatWasMeant(string hocon, string? meant)
    {
        var (config, _) = MeshConfig.Load([new HoconSource("x.conf", hocon)], TestDeployment.Variables());

        var section = Assert.Single(UnreadSections.Find(new SettingsReader(config!, MeshConfig.Reference(TestDeployment.Variables()))));

        Assert.Equal(meant, section.Meant);
        Assert.EndsWith("(x.conf, line 1).", section.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void WhatMeshAndAkkaReadIsNotReported()
    {
        var (config, _) = MeshConfig.Load(
            [new HoconSource("x.conf", "mesh.node.port = 1\nakka.loglevel = INFO\npetabridge.cmd.port = 2")], TestDeployment.Variables());

        Assert.Empty(UnreadSections.Find(new SettingsReader(config!, MeshConfig.Reference(TestDeployment.Variables()))));
    }
}
