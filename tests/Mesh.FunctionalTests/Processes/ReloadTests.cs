using System.Text.Json;
using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Processes;

public sealed class ReloadTests
{
    [LinuxFact(Requires.Signals)]
    public async Task SighupTakesTheUpstreamsOfTheFilesAsAWholeOrNotAtAll()
    {
        const string Alone = "mesh.formation.alone = on\n";
        using var file = new TemporaryFile(Alone + "mesh.upstreams.orders.instances.a.address = \"http://127.0.0.1:9\"");
        var ports = NodePorts.Free();
        using var http = new HttpClient();
        await using var node = NodeProcess.StartByNohup("node1", ports, [ports], "--config", file.Path);
        await SeenAsync(node, http, "orders 1");

        await File.WriteAllTextAsync(file.Path, Alone + """
            mesh.upstreams.orders.instances.a.address = "http://127.0.0.1:9"
            mesh.upstreams.orders.instances.b.address = "http://127.0.0.1:10"
            mesh.upstreams.prices.instances.a.address = "http://127.0.0.1:11"
            mesh.requests.default-deadline = 6s
            """);
        node.Hangup();
        await SeenAsync(node, http, "orders 2, prices 1");
        await node.SaysAsync("take effect only at the next start: mesh.requests.default-deadline");

        await File.WriteAllTextAsync(file.Path, Alone + """
            mesh.upstreams.orders.instances.c.address = "ftp://127.0.0.1:9"
            mesh.upstreams.orders.policy = best
            """);
        node.Hangup();
        await node.SaysAsync("Configuration reload failed");
        await node.SaysAsync("mesh.upstreams.orders.policy is best");
        await node.SaysAsync("c.address is ftp://127.0.0.1:9");
        await SeenAsync(node, http, "orders 2, prices 1");

        await File.WriteAllTextAsync(file.Path, Alone);
        node.Hangup();
        await SeenAsync(node, http, string.Empty);
        Assert.Equal(0, await node.TerminateAsync());
    }

    [LinuxFact(Requires.Signals)]
    public async Task SighupDuringTheStartIsCarriedOutAfterIt()
    {
        using var file = new TemporaryFile("mesh.formation.alone = on");
        var ports = NodePorts.Free();
        await using var node = NodeProcess.Start("node1", ports, [ports], "--config", file.Path);
        await node.SaysAsync("with 1 node");

        node.Hangup();

        await node.SaysAsync("Configuration reloaded: 0 upstreams");
        Assert.Equal(0, await node.TerminateAsync());
    }

    private static async Task SeenAsync(NodeProcess node, HttpClient http, string wanted)
    {
        var seen = string.Empty;
        await Eventually.Async(
            async () =>
            {
                if (!await node.IsReadyAsync(http))
                {
                    return false;
                }

                var document = await http.GetFromJsonAsync<JsonElement>(new Uri(node.Gateway, "/v1/upstreams"));
                seen = string.Join(", ", document.GetProperty("upstreams").EnumerateArray()
                    .Select(upstream => $"{upstream.GetProperty("name")} {upstream.GetProperty("instances")}"));
                return seen == wanted;
            },
            () => $"{seen}; wanted {wanted}; {node.Output}",
            Patience);
    }
}
