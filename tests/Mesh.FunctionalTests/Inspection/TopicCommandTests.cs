using System.Text.Json.Nodes;
using Mesh.Administration;
using Mesh.Gateway.Dashboard.Views;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.FunctionalTests.Inspection;

/// <summary>What pbm and the dashboard show of topics, with a real node and SQLite.</summary>
public sealed class TopicCommandTests : IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("mesh-state-").FullName;
    private LedgerNodes _nodes = null!;

    private IMesh Mesh => _nodes.Services.GetRequiredService<IMesh>();

    public async Task InitializeAsync() => _nodes = await LedgerNodes.StartAsync(
        1, $"mesh.state.directory = \"{_directory.EscapeForHocon()}\"", mesh => mesh.AddService<IBell, BellService>());

    public async Task DisposeAsync()
    {
        await _nodes.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task TopicCommands_ShowSubscribersAndFollowEvents()
    {
        await Mesh.Get<IBell>("door").Ring("one");
        await Mesh.Get<IBell>("door").Ring("two");

        // The topic numbers them later, and a listener that is ahead of it gets all events.
        await Eventually.Async(async () => await Mesh.Get<IBell>("door").Heard() == 2, () => "they were not heard", Patience);
        using var interrupt = new CancellationTokenSource();
        var heard = new ReadAlong();

        var listening = ClientRun.Of($"{_nodes.Addresses[0]} mesh listen rang door --after 1", heard, interrupt.Token);

        await Eventually.Async(() => heard.ToString() == "2 {\"tune\":\"two\"}\n", heard.ToString, Patience);
        Assert.Equal(
            """{"node":"node1","topics":[{"name":"rang","byContract":["bell"],"byRequest":[],"events":2,"listeners":1,"cutOff":0,"allKeysTo":[],"transient":false,"dropped":0}]}""",
            (await RunAsync("mesh topics --json")).Output.Trim());
        Assert.Matches("rang +bell +- +2 +1 +0", (await RunAsync("mesh topics")).Output);
        await interrupt.CancelAsync();
        await listening;
        await Eventually.Async(
            async () => (await RunAsync("mesh topics --json")).Output.Contains("\"listeners\":0", StringComparison.Ordinal),
            () => "the listener stays",
            Patience);
        Assert.Equal(2, (int)JsonNode.Parse((await RunAsync("state show mesh-topics rang/door --json")).Output)!["state"]!["number"]!);
        Assert.Equal(new TopicRow("rang", "bell", "-", Events: 2, Listeners: 0), Assert.Single(TopicRow.Of(await SnapshotAsync())));

        Assert.Contains("lowercase", (await RunAsync("mesh listen Rang door")).Error, StringComparison.Ordinal);
        Assert.Contains("--after is \"x\"", (await RunAsync("mesh listen rang door --after x")).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task AServiceThatIsGoneGetsEventsUntilItIsUnsubscribed()
    {
        using var file = new TemporaryFile("""
            {"service":"mesh-topics","key":"rang/door","state":{"since":1,"number":0,"subscribers":["gone/anna"],"pages":0}}
            """);
        Assert.Equal(0, (await ClientRun.Of([_nodes.Addresses[0], "state", "import", file.Path])).ExitCode);
        await RingAsync(times: 1);

        Assert.Contains("Deploy a version without", (await RunAsync("state unsubscribe rang bell --yes")).Error, StringComparison.Ordinal);
        Assert.Contains("--yes to confirm", (await RunAsync("state unsubscribe rang gone")).Error, StringComparison.Ordinal);
        Assert.Equal(0, (await RunAsync("state unsubscribe rang gone --yes")).ExitCode);

        await RingAsync(times: 2);
        Assert.Single(JsonNode.Parse((await RunAsync("state show gone anna --json")).Output)!["messages"]!.AsArray());
    }

    private Task<ClientRun> RunAsync(string command) => ClientRun.Of($"{_nodes.Addresses[0]} {command}");

    private async Task RingAsync(int times)
    {
        await Mesh.Get<IBell>("door").Ring("ding");
        await Eventually.Async(async () => await Mesh.Get<IBell>("door").Heard() == times, () => "it was not heard", Patience);
    }

    private async Task<ClusterSnapshot> SnapshotAsync()
    {
        using var patience = new CancellationTokenSource(Patience);
        return await _nodes.Services.GetRequiredService<IClusterSnapshotSource>().WatchAsync(patience.Token).FirstAsync(patience.Token);
    }
}
