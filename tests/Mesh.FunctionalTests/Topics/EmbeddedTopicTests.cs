using System.Net;
using Mesh.Administration;
using Mesh.FunctionalTests.Gateway;
using Mesh.FunctionalTests.Hosting;
using Mesh.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.FunctionalTests.Topics;

/// <summary>Topics at the gateway in a user's application, whose node is alone.</summary>
public sealed class EmbeddedTopicTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("mesh-state-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task AStreamLastsUntilItsTokenIsWithdrawnOrItsNodeStops()
    {
        await using var app = await StartAsync(mesh => mesh.AddService<INews, NewsService>());
        using var gateway = new TopicClient($"{app.Urls.Single()}/mesh");
        using var withdrawn = await gateway.ListenAsync("headline/a%2Fb", "mesh.listen:headline");
        using var kept = await gateway.ListenAsync("headline/a%2Fb");
        Assert.Equal(await withdrawn.NextAsync(), await kept.NextAsync());
        Assert.Equal(": nothing new", await kept.NextBlockAsync());

        var tokens = TestOptions.Of(TopicClient.Settings.Replace("mesh.listen:headline", "mesh.read", StringComparison.Ordinal)).Tokens;
        app.Services.GetRequiredService<TokenStore>().Replace(tokens);
        await app.Services.GetRequiredService<IMesh>().Get<INews>("a/b").Print("secret");

        Assert.Null(await withdrawn.NextAsync());
        Assert.Equal("""id: 1|data: {"text":"secret"}""", await kept.NextAsync());

        var stopped = app.StopAsync();
        Assert.Null(await kept.NextAsync()); // a stream that the server had to abort would throw
        await stopped;
    }

    [Fact]
    public async Task AUsersServiceMayHaveTheNameOfTheOneThatRunsTopics()
    {
        await using var app = await StartAsync(mesh => mesh.AddService<TypedHttpTests.Bytes>("mesh-topics"));
        using var gateway = new TopicClient($"{app.Urls.Single()}/mesh");

        using var answer = await gateway.SendAsync("POST /v1/services/mesh-topics/k", "mesh.invoke:mesh-topics");

        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        await app.StopAsync();
    }

    [Fact]
    public async Task AListenerIsToldThatNobodyRunsTopics()
    {
        await using var app = await StartAsync(_ => { });
        using var gateway = new TopicClient($"{app.Urls.Single()}/mesh");
        var problem = "";

        // The node knows why only when it has asked, which may take longer than one deadline.
        await Eventually.Async(
            async () => Mentions.Has(
                problem = await gateway.ProblemAsync("GET /v1/events/headline/k", waitMs: 500),
                ["503 topic-unavailable:", "headline", "500 ms", "no node offers a service"]),
            () => problem,
            TopicClient.Patience);
        await app.StopAsync();
    }

    private async Task<WebApplication> StartAsync(Action<MeshBuilder> services)
    {
        var tokens = Path.Combine(_directory, "tokens.conf");
        await File.WriteAllTextAsync(tokens, TopicClient.Settings);
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.AddMesh(mesh => services(mesh
            .ForTest()
            .Set("mesh.state.directory", _directory).Set("mesh.drain.announce", "0ms")
            .AddHoconFile(tokens)));
        var app = builder.Build();
        app.MapMesh();
        await Task.Run(() => app.StartAsync()).WaitAsync(TopicClient.Patience);
        await app.Services.GetRequiredService<IMeshState>().WaitUntilReadyAsync().WaitAsync(TopicClient.Patience);
        return app;
    }
}
