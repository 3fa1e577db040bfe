using System.Net;
using System.Text.Json.Nodes;
using Mesh.Background;
using Mesh.FunctionalTests.Hosting;
using Mesh.Keys;
using Mesh.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.FunctionalTests.Topics;

/// <summary>Transient topics on real replicas.</summary>
public sealed class TransientTopicTests(PostgresServer postgres) : IClassFixture<PostgresServer>, IDisposable
{
    private readonly string _tokens = Path.GetTempFileName();

    public void Dispose() => File.Delete(_tokens);

    [PostgresFact]
    public async Task Events_DatabaseIsDown_ReachAClientThroughAGatewayThatLacksTheType()
    {
        using var patience = new CancellationTokenSource(Patience);
        await File.WriteAllTextAsync(_tokens, TopicClient.Settings);
        var pbmPort = Ports.Free();
        await using var publisher = await StartAsync(mesh => mesh.AddTransientTopic<Moved>().AddService<IShip, ShipService>());
        await using var gateway = await StartAsync(mesh => mesh.Set("petabridge.cmd.port", $"{pbmPort}"));
        var state = gateway.Services.GetRequiredService<IMeshState>();
        await Eventually.Async(
            () => state.Readiness.IsReady && state.View.Services.GetValueOrDefault(TopicKey.TransientService) is { Members.Length: 1 },
            () => "the replicas have not met",
            Patience);
        var services = new ServiceCollection();
        services.AddMeshClient(client => client
            .UseGateways($"{gateway.Urls.Single()}/mesh")
            .UseToken(TopicClient.GetToken(TopicClient.AllTopics)));
        await using var client = services.BuildServiceProvider();
        var remote = client.GetRequiredService<IMesh>();
        var mesh = publisher.Services.GetRequiredService<IMesh>();
        await mesh.Get<IShip>("ship").MoveTo(0);

        await postgres.StopAsync();
        var impatient = mesh.Get<IShip>("ship", new() { Deadline = TimeSpan.FromSeconds(1) });
        await Assert.ThrowsAsync<MeshException>(async () => await impatient.MoveTo(-1)); // its event must not leave without the commit
        await AssertForgedBatchIsRefusedAsync(gateway);
        for (var position = 1; position < 1_000; position++)
        {
            await mesh.PublishAsync("ship", new Moved(position));
        }

        var events = await remote.ListenAfter<Moved>("ship", after: 0, patience.Token).Take(1_000).ToListAsync();
        Assert.Equal(Enumerable.Range(0, 1_000), events.Select(received => received.Value.Position));
        var resumed = await remote.ListenAfter<Moved>("ship", events[499].Number, patience.Token).FirstAsync();
        Assert.Equal(500, resumed.Value.Position);
        await Assert.ThrowsAsync<NotSupportedException>(async () => await remote.PublishAsync("ship", new Moved(0)));
        var topic = JsonNode.Parse((await ClientRun.Of($"127.0.0.1:{pbmPort} mesh topics --json")).Output)!["topics"]![0]!;
        Assert.Equal(("moved", true), ((string?)topic["name"], (bool?)topic["transient"]));
        await Task.WhenAll(gateway.StopAsync(), publisher.StopAsync());
    }

    private static async Task AssertForgedBatchIsRefusedAsync(WebApplication gateway)
    {
        var batch = new TransientBatch(1, 1, 0, IsLast: true, ["""{"position":-1}"""u8.ToArray()]);
        using var http = new HttpClient();
        http.DefaultRequestHeaders.Authorization = new("Bearer", TopicClient.GetToken("mesh.invoke:*"));
        using var content = new ByteArrayContent(batch.ToPayload());
        var url = new Uri($"{gateway.Urls.Single()}/mesh/v1/services/{TopicKey.TransientService}/moved%2Fship");
        using var response = await http.PostAsync(url, content);
        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.Contains("internal service", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    private async Task<WebApplication> StartAsync(Action<MeshBuilder> configure)
    {
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.AddMesh(mesh => configure(mesh
            .WithLimitsOfBusyMachine()
            .AddHoconFile(_tokens)
            .UsePostgresCluster(postgres.ConnectionTo("public"))
            .Set("mesh.node.hostname", "127.0.0.1")
            .Set("mesh.drain.announce", "0ms")));
        var app = builder.Build();
        app.MapMesh();
        await Task.Run(() => app.StartAsync()).WaitAsync(Patience);
        return app;
    }

    [MeshService("ship")]
    public interface IShip
    {
        ValueTask MoveTo(int position);
    }

    public sealed record Ship
    {
        public int Moves { get; init; }
    }

    public sealed class ShipService(IState<Ship> state, IEvents events) : IShip
    {
        public ValueTask MoveTo(int position)
        {
            state.Value = new() { Moves = state.Value.Moves + 1 };
            events.Publish(new Moved(position));
            return default;
        }
    }

    [MeshTopic("moved")]
    public sealed record Moved(int Position);
}
