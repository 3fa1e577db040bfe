using Mesh.Tests.Support;


namespace Mesh.FunctionalTests.Processes;

/// <summary>A node whose configuration would let peers choose the types that it creates.</summary>
public sealed class KnownSerializersTests
{
    [Fact]
    public async Task ANodeThatReadsJsonEndsWithSeventyEightAndSaysWhichSettingLetsIt()
    {
        using var hocon = new TemporaryFile("akka.actor.serializers.mine = \"Akka.Serialization.NewtonSoftJsonSerializer, Akka\"");
        var ports = NodePorts.Free();
        await using var node = NodeProcess.Start("node1", ports, [ports], "--config", hocon.Path);

        Assert.Equal(ExitCode.BadConfiguration, await node.EndedAsync(TimeSpan.FromSeconds(60)));
        Assert.Contains("NewtonSoftJsonSerializer, Akka (identifier 1) is unsafe: in a startup test, it created an object", node.Output, StringComparison.Ordinal);
        Assert.Contains("registered by akka.actor.serializers.mine", node.Output, StringComparison.Ordinal);
    }
}
