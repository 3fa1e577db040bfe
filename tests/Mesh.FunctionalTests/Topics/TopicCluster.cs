using Akka.Configuration;
using Mesh.FunctionalTests.Nodes;
using Mesh.Gateway.Hosting;
using Mesh.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.FunctionalTests.Topics;

/// <summary>Two real nodes whose gateways want tokens: one publishes events, the other only routes.</summary>
public sealed class TopicCluster : IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("mesh-state-").FullName;
    private readonly List<WebApplication> _apps = [];
    private TestCluster _cluster = null!;

    /// <summary>The gateway of the node that runs topics. It has room for one of their streams.</summary>
    internal TopicClient Publisher { get; private set; } = null!;

    /// <summary>The gateway of the node without services.</summary>
    internal TopicClient Router { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(
            2, mesh => mesh.AddService<INews, NewsService>(), $"mesh.state.directory = \"{_directory.EscapeForHocon()}\"\n{TopicClient.Settings}", Build);
        (Publisher, Router) = (new(_apps[0].Urls.Single()), new(_apps[1].Urls.Single()));
    }

    public async Task DisposeAsync()
    {
        Publisher.Dispose();
        Router.Dispose();
        await _cluster.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    internal INews News(string key) => _cluster[0].Services.GetRequiredService<IMesh>().Get<INews>(key);

    private WebApplication Build(Config config, Action<MeshBuilder> services)
    {
        var publishes = _apps.Count == 0;
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddMesh(config, publishes ? services : _ => { });
        builder.Services.AddMeshGateway(TestGateway.Options(hocon: publishes ? "mesh.gateway.limits.topic-streams = 1" : ""));
        _apps.Add(builder.Build().MapMeshGateway());
        return _apps[^1];
    }
}
