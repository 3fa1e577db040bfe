using System.Collections.Concurrent;
using System.Text;
using Akka;
using Akka.Actor;
using Mesh.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Mesh.FunctionalTests.Hosting;

/// <summary>A program of one's own: a real node in somebody's own ASP.NET Core application.</summary>
public sealed class OwnProgramTests : IAsyncLifetime, IDisposable
{
    private WebApplication _app = null!;
    private HttpClient _http = null!;

    public async Task InitializeAsync()
    {
        _app = Build();
        await Task.Run(() => _app.StartAsync()).WaitAsync(Patience);
        _http = new HttpClient { BaseAddress = new Uri(_app.Urls.Single()) };
        await _app.Services.GetRequiredService<IMeshState>().WaitUntilReadyAsync().WaitAsync(Patience);
    }

    public async Task DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task Application_WithMapMesh_ServesTheGateway()
    {
        using var payload = new StringContent("hello");
        using var reply = await _http.PostAsync("/mesh/v1/services/greeter/anna", payload);
        Assert.Equal("hello anna", await reply.Content.ReadAsStringAsync());
        Assert.Equal("mine", reply.Headers.GetValues("Mesh-Node").Single());

        Assert.Equal("Healthy", await _http.GetStringAsync("/health"));
        var metrics = await _http.GetStringAsync("/mesh/metrics");
        Assert.Matches("(?m)^mesh_requests_total\\{.*mesh_service=\"greeter\".*\\} 1", metrics);
        Assert.Contains("service_instance_id=\"mine\"", metrics, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Application_WithAnUpstream_ForwardsHttpRequests()
    {
        using var settings = await _http.PutAsJsonAsync("/mesh/v1/upstreams/self", new { check = new { path = "/hello" } });
        Assert.True(settings.IsSuccessStatusCode, await settings.Content.ReadAsStringAsync());
        using var instance = await _http.PutAsJsonAsync("/mesh/v1/upstreams/self/instances/a", new { address = _app.Urls.Single() });
        Assert.True(instance.IsSuccessStatusCode, await instance.Content.ReadAsStringAsync());

        Assert.Equal("hi", await _http.GetStringAsync("/mesh/http/self/hello"));

        using var utf8 = new HttpClient(new SocketsHttpHandler { RequestHeaderEncodingSelector = (_, _) => System.Text.Encoding.UTF8 });
        utf8.DefaultRequestHeaders.Add("X-File", "José 日本.txt");
        Assert.Equal("José 日本.txt", await utf8.GetStringAsync(new Uri(_http.BaseAddress!, "/mesh/http/self/file")));
    }

    [Fact]
    public async Task Gateways_MappedAfterTheActorSystemWasCreated_ShareTheUpstreams()
    {
        await using var app = Build(beforeMapMesh: app =>
        {
            app.Services.GetRequiredService<ActorSystem>();
            app.MapMesh("/first");
        });
        await Task.Run(() => app.StartAsync()).WaitAsync(Patience);
        await app.Services.GetRequiredService<IMeshState>().WaitUntilReadyAsync().WaitAsync(Patience);
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };

        (await http.PutAsJsonAsync("/mesh/v1/upstreams/self", new { check = new { path = "/hello" } })).EnsureSuccessStatusCode();
        (await http.PutAsJsonAsync("/first/v1/upstreams/self/instances/a", new { address = app.Urls.Single() })).EnsureSuccessStatusCode();

        Assert.Equal("hi", await http.GetStringAsync("/first/http/self/hello"));
        Assert.Equal("hi", await http.GetStringAsync("/mesh/http/self/hello"));
        Assert.Matches("(?m)^mesh_upstream_instances\\{.*mesh_upstream=\"self\"", await http.GetStringAsync("/mesh/metrics"));
        await app.StopAsync();
    }

    [Fact]
    public async Task AStreamOfEventsHoldsUpNoStop()
    {
        using var stream = new StreamReader(await _http.GetStreamAsync("/mesh/v1/events").WaitAsync(Patience));
        Assert.NotNull(await stream.ReadLineAsync().WaitAsync(Patience));

        _app.Lifetime.StopApplication();
        await stream.ReadToEndAsync().WaitAsync(Patience);
    }

    [Fact]
    public async Task TheNodeHasLeftBeforeAnythingElseStops()
    {
        var order = _app.Services.GetRequiredService<StopOrder>();
        CoordinatedShutdown.Get(_app.Services.GetRequiredService<ActorSystem>()).AddTask(CoordinatedShutdown.PhaseClusterLeave, "note", () =>
        {
            order.Seen.Enqueue("node leaves");
            return Task.FromResult(Done.Instance);
        });

        await Task.Run(() => _app.StopAsync()).WaitAsync(Patience);

        Assert.Equal(["node leaves", "services stop"], order.Seen);
    }

    [Fact]
    public async Task InItsLastMomentsItSendsCallersElsewhere()
    {
        var statuses = new List<int>();
        _app.Services.GetRequiredService<LastMoments>().OnLeft = async () =>
        {
            while (statuses.Count(status => status != 200) < 20)
            {
                using var reply = await _http.PostAsync("/mesh/v1/services/greeter/anna", null);
                statuses.Add((int)reply.StatusCode);
            }
        };

        await Task.Run(() => _app.StopAsync()).WaitAsync(Patience);

        Assert.Contains(503, statuses);
        Assert.DoesNotContain(404, statuses); // which is final
    }

    [Fact]
    public async Task ATakenPortIsToldInMeshsWords()
    {
        var port = _app.Configuration["Mesh:node:port"];
        await using var second = Build(port);

        var fault = await Assert.ThrowsAsync<MeshConfigurationException>(() => second.StartAsync());
        Mentions.All(Assert.Single(fault.Faults), $"mesh.node.port is {port}", "already in use", "127.0.0.1");
    }

    private static WebApplication Build(string? port = null, Action<WebApplication>? beforeMapMesh = null)
    {
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Mesh:node:name"] = "mine",
            ["Mesh:node:port"] = port ?? $"{Ports.Free()}",
            ["Mesh:node:data-port"] = "0",
            ["Petabridge:Cmd:port"] = "0",
            ["Mesh:gateway:anonymous"] = "on",
        });
        builder.Services.AddSingleton<LastMoments>().AddHostedService(provider => provider.GetRequiredService<LastMoments>());
        builder.AddMesh(mesh => mesh
            .WithLimitsOfBusyMachine()
            .AddService<Greeter>("greeter", greeter => greeter.Idempotent = true));
        builder.Services.AddHealthChecks().AddMesh();
        builder.Services.AddSingleton<StopOrder>().AddHostedService(provider => provider.GetRequiredService<StopOrder>());
        var app = builder.Build();
        beforeMapMesh?.Invoke(app);
        app.MapMesh();
        app.MapHealthChecks("/health");
        app.MapGet("/hello", () => "hi");
        app.MapGet("/file", (Microsoft.AspNetCore.Http.HttpRequest request) => $"{request.Headers["X-File"]}");
        return app;
    }

    /// <summary>A service of the program's own.</summary>
    private sealed class StopOrder : IHostedService
    {
        public ConcurrentQueue<string> Seen { get; } = [];

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken)
        {
            Seen.Enqueue("services stop");
            return Task.CompletedTask;
        }
    }

    /// <summary>Has its turn when the node has left, and the server still takes requests.</summary>
    private sealed class LastMoments : IHostedLifecycleService
    {
        public Func<Task> OnLeft { get; set; } = () => Task.CompletedTask;

        public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StoppingAsync(CancellationToken cancellationToken) => OnLeft();

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class Greeter : IServiceHandler
    {
        public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) =>
            new(Reply.With(Encoding.UTF8.GetBytes($"{Encoding.UTF8.GetString(request.Payload.Span)} {request.Key}")));
    }
}
