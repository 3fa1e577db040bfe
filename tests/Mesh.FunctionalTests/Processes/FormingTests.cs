using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Processes;

/// <summary>How nodes find each other, and which of them must not join.</summary>
/// <remarks>Rows 1t and 19 to 21s of the fault suite promise, and measure, how long this may take.</remarks>
public sealed class FormingTests
{
    [Fact]
    public async Task SeedsFindTheirClusterWhicheverWasMissingAndFormAnotherWhenAllWereKilled()
    {
        await using var nodes = NodeProcesses.Of(3);
        var cluster = await nodes.AgreeAsync(1, 2);
        Assert.Equal(cluster, await nodes.AgreeAsync());

        await nodes[0].KillAsync();
        Assert.Equal(cluster, await nodes.AgreeAsync());

        await Task.WhenAll(nodes[0].KillAsync(), nodes[1].KillAsync(), nodes[2].KillAsync());
        Assert.NotEqual(cluster, await nodes.AgreeAsync());
    }

    [Fact]
    public async Task ANodeThatCanNotBelongToTheClusterEndsWith78AndTellsWhyAndMovesNobody()
    {
        using var http = new HttpClient();
        using var alone = new TemporaryFile("mesh.formation.alone = on");
        using var otherRing = new TemporaryFile("mesh.ring.points-per-weight = 128");
        var ports = NodePorts.Free();
        await using var first = NodeProcess.Start("node1", ports, [ports], "--config", NodeProcesses.Usual, "--config", alone.Path);
        await Eventually.Async(() => first.IsReadyAsync(http), () => first.Output, Patience);
        var (cluster, ring) = ((await first.MembersAsync(http)).Cluster, await first.RingAsync(http, "echo"));

        await Task.WhenAll(
            RefusedAsync("node1", NodePorts.Free(), ["mesh.node.name is node1", "unique", $"node1 at 127.0.0.1:{ports.Control}"]),
            RefusedAsync("node2", ports, [$"mesh.node.port is {ports.Control}", "free port"]),
            RefusedAsync(
                "node3",
                NodePorts.Free(),
                ["mesh.ring.points-per-weight = 128, mesh.links.full-mesh = 16", "must be mesh.ring.points-per-weight = 256"],
                "--config",
                otherRing.Path));

        var after = await first.RingAsync(http, "echo");
        Assert.Equal((ring.Digest, cluster), (after.Digest, (await first.MembersAsync(http)).Cluster));
        Assert.Equal(["node1"], after.Members);
        Assert.DoesNotContain("is Joining", first.Output[(first.Output.IndexOf("is Up", StringComparison.Ordinal) + 1)..], StringComparison.Ordinal);

        async Task RefusedAsync(string name, NodePorts own, string[] why, params string[] args)
        {
            await using var node = NodeProcess.Start(name, own, [ports], args);
            Assert.Equal(ExitCode.BadConfiguration, await node.EndedAsync(Patience));
            Mentions.All(node.Output, why);
        }
    }
}
