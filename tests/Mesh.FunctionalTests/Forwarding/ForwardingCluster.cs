using System.Text;
using System.Text.Json;
using Akka.Configuration;
using Mesh.FunctionalTests.Nodes;
using Mesh.Gateway.Configuration;
using Mesh.Gateway.Connections;
using Mesh.Gateway.Hosting;
using Mesh.Tests.Support;
using Mesh.Upstreams;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.FunctionalTests.Forwarding;

/// <summary>Real nodes with their gateways, and real servers behind them.</summary>
internal sealed class ForwardingCluster : IAsyncDisposable
{
    private readonly List<UpstreamServer> _servers = [];
    private readonly List<HttpClient> _gateways = [];
    private readonly List<Uri> _http2 = [];

    private ForwardingCluster()
    {
    }

    public TestCluster Nodes { get; private set; } = null!;

    public IReadOnlyList<HttpClient> Gateways => _gateways;

    /// <summary>The gateway of the first node.</summary>
    public HttpClient Gateway => _gateways[0];

    /// <summary>The address at which the first node's gateway accepts HTTP/2 without TLS.</summary>
    public Uri Http2 => _http2[0];

    public IReadOnlyList<UpstreamServer> Servers => _servers;

    /// <summary>Starts nodes and servers. The servers are the instances <c>a</c>, <c>b</c>, … of <c>orders</c>, and healthy.</summary>
    /// <param name="nodes">The number of nodes with a gateway.</param>
    /// <param name="servers">The number of servers.</param>
    /// <param name="hocon">The settings of each node.</param>
    /// <param name="others">The number of nodes without a gateway.</param>
    public static async Task<ForwardingCluster> StartAsync(int nodes = 1, int servers = 0, string hocon = "", int others = 0)
    {
        var cluster = new ForwardingCluster();
        var apps = new List<(WebApplication App, GatewayOptions Options)>();
        var built = 0;
        cluster.Nodes = await TestCluster.StartAsync(nodes + others, _ => { }, hocon, (config, services) =>
        {
            built++;
            if (built > nodes && built <= nodes + others)
            {
                return TestNode.Build(config, services);
            }

            var options = TestGateway.Options(Ports.Free(), Ports.Free(), $"mesh.gateway.anonymous = on\n{hocon}");
            apps.Add((Build(config, services, options), options));
            return apps[^1].App;
        });
        foreach (var (app, options) in apps)
        {
            var address = options.Url;
            cluster._http2.Add(new Uri($"http://{options.Host}:{options.Http2Port}"));
            app.Services.GetRequiredService<UpstreamRegistry>().OwnGateway = new GatewayEntry([address.Host], options.Ports);
            cluster._gateways.Add(new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false })
            {
                BaseAddress = address,
                Timeout = Patience,
            });
        }

        await Eventually.Async(
            () => cluster.Nodes.Nodes.Take(nodes).All(node => node.Upstreams.Gateways.Count(gateway => !gateway.Ports.IsEmpty) == nodes),
            () => "no gateways",
            Patience);
        for (var number = 0; number < servers; number++)
        {
            await cluster.AddServerAsync($"{(char)('a' + number)}");
        }

        if (servers > 0)
        {
            await cluster.HealthyAsync(servers);
        }

        return cluster;
    }

    /// <summary>Starts and registers a server. Wait for <see cref="HealthyAsync"/> before relying on it.</summary>
    public async Task<UpstreamServer> AddServerAsync(string id, string service = "orders", string more = "")
    {
        var server = await UpstreamServer.StartAsync(id);
        _servers.Add(server);
        using var response = await PutAsync($"/v1/upstreams/{service}/instances/{id}", $$"""{ "address": "{{server.Address}}" {{more}} }""");
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
        return server;
    }

    public Task<HttpResponseMessage> PutAsync(string path, string json, int gateway = 0) =>
        _gateways[gateway].PutAsync(path, new StringContent(json, Encoding.UTF8, "application/json"));

    /// <summary>Waits until all nodes see this number of healthy instances, and agree about them.</summary>
    public async Task HealthyAsync(int instances, string service = "orders")
    {
        var seen = string.Empty;
        await Eventually.Async(
            async () =>
            {
                var documents = await Task.WhenAll(_gateways.Select(gateway => gateway.GetFromJsonAsync<JsonElement>("/v1/upstreams")));
                seen = string.Join("; ", documents.Select(document => document.ToString()));
                return documents.All(document => document.GetProperty("upstreams").EnumerateArray().Any(upstream =>
                        upstream.GetProperty("name").GetString() == service && upstream.GetProperty("healthy").GetInt32() == instances))
                    && documents.Select(document => document.GetProperty("digest").GetString()).Distinct().Count() == 1;
            },
            () => seen,
            Patience);
    }

    /// <summary>Returns an instance as a node reports it, by default the first.</summary>
    public async Task<JsonElement> InstanceAsync(string id, string service = "orders", int gateway = 0)
    {
        var document = await _gateways[gateway].GetFromJsonAsync<JsonElement>($"/v1/upstreams/{service}");
        return document.GetProperty("instances").EnumerateArray().Single(instance => instance.GetProperty("id").GetString() == id);
    }

    public async ValueTask DisposeAsync()
    {
        _gateways.ForEach(gateway => gateway.Dispose());
        await Nodes.DisposeAsync();
        foreach (var server in _servers)
        {
            await server.DisposeAsync();
        }
    }

    private static WebApplication Build(Config config, Action<MeshBuilder> services, GatewayOptions gateway)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore();
        builder.WebHost.ConfigureKestrel(server => server.Listen(gateway));
        builder.Logging.ClearProviders();
        builder.Services.AddRoutingCore();
        builder.Services.AddMesh(config, services);
        builder.Services.AddMeshGateway(gateway);
        var app = builder.Build();
        app.MapMeshGateway();
        return app;
    }
}
