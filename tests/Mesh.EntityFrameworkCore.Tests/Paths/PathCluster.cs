using System.Diagnostics;
using System.Text;
using Mesh.EntityFrameworkCore.Tests.Outbox;
using Mesh.EntityFrameworkCore.Tests.Support;
using Mesh.Gateway.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.EntityFrameworkCore.Tests.Paths;

/// <summary>A node with every check switched on, a store in memory, and HTTP endpoints without a socket.</summary>
public class PathCluster : IAsyncLifetime
{
    internal const string Schedule = "nightly";
    internal const string Limit = "shared";

    private RequestDelegate _http = null!;
    private ICollection<EndpointDataSource> _endpoints = null!;

    internal FakeTimeProvider Clock { get; } = new(TimeProvider.System.GetUtcNow());

    internal MeshTestCluster Cluster { get; private set; } = null!;

    internal IServiceProvider Services => Cluster.Nodes[0].Services;

    /// <summary>The routes of <c>MapMeshServices</c>, such as <c>GET /v1/events/{topic}/{key}</c>.</summary>
    internal IEnumerable<string> Routes =>
        from endpoint in _endpoints.SelectMany(source => source.Endpoints)
        from source in endpoint.Metadata.GetMetadata<EmbeddedGateway>()!.Routes
        from route in source.Endpoints.Cast<RouteEndpoint>()
        from method in route.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? ["ANY"]
        select $"{method} {route.RoutePattern.RawText}";

    public virtual async Task InitializeAsync()
    {
        await StartAsync(hocon: "", AddBackgroundWork, services => services.AddRouting().AddSingleton(_ => new DiagnosticListener("paths")));
        _http = new ApplicationBuilder(Services).UseRouting().UseEndpoints(endpoints =>
        {
            endpoints.MapMeshServices("/mesh").AllowAnonymous().WithUser().WithContext(_ => new Tenant(Trial.CallerTenant))
                .WithTopics(typeof(Announced));
            _endpoints = endpoints.DataSources;
        }).Build();
    }

    public virtual Task DisposeAsync() => Cluster?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    /// <summary>Sends an HTTP request as the trial's user.</summary>
    /// <exception cref="HttpRequestException">The status is an error.</exception>
    internal async Task SendHttpAsync(Trial trial, string method, string path, string body = "", CancellationToken aborted = default)
    {
        await using var scope = Services.CreateAsyncScope();
        using var content = new MemoryStream(Encoding.UTF8.GetBytes(body));
        var http = new DefaultHttpContext { RequestServices = scope.ServiceProvider, User = trial.User, RequestAborted = aborted };
        var (request, parts) = (http.Request, path.Split('?'));
        (request.Method, request.Path) = (method, $"/mesh/v1/{parts[0]}");
        request.QueryString = new(parts is [_, var query] ? $"?{query}" : "");
        (request.Body, request.ContentLength, request.ContentType) = (content, content.Length, "application/json");
        request.Headers["Mesh-Request-Id"] = trial.Id;
        await _http(http);
        if (http.Response.StatusCode >= StatusCodes.Status400BadRequest)
        {
            throw new HttpRequestException($"The status is {http.Response.StatusCode}.");
        }
    }

    /// <summary>Moves the clock, and waits for the work that has become due.</summary>
    internal Task AdvanceAsync(TimeSpan time)
    {
        Clock.Advance(time);
        return Cluster.WaitUntilIdleAsync();
    }

    protected async Task StartAsync(string hocon, Action<MeshBuilder> configure, Action<IServiceCollection> services) =>
        Cluster = await MeshTestCluster.StartAsync(
            1,
            Clock,
            mesh => configure(mesh
                .AddContext<Tenant>()
                .AddFilter<TrialFilter>()
                .AddTransientTopic<Typing>()
                .AddService<IStateful, StatefulService>()
                .AddService<IStateless, StatelessService>()
                .AddService<ISender, SenderService>()
                .AddService<IHooked, HookedService>()
                .AddService<ByteHandler>("bytes")
                .AddWorkflow<IJob, JobWorkflow>()
                .AddWorkflow<IScript, ScriptWorkflow>()),
            new() { Hocon = $"mesh.requests.default-deadline = 30s\n{hocon}", Services = services });

    private static void AddBackgroundWork(MeshBuilder mesh) => mesh
        .AddService<IFailing, FailingService>()
        .AddLimit(Limit, limit => limit.Concurrency = 10)
        .AddSchedule<IStateless>(
            Schedule,
            "@daily",
            "UTC",
            receiver => receiver.Write("text"),
            options => options.WithContext(new Tenant(Trial.CallerTenant)).AllowOverlap = true);
}

/// <summary>The same node with its store in PostgreSQL, and a process without a node that has none of the node's checks.</summary>
public sealed class PostgresPathCluster : PathCluster
{
    private readonly SharedPostgres _postgres = new();

    internal IHost ProcessWithoutNode { get; private set; } = null!;

    public override async Task InitializeAsync()
    {
        if (PostgresServer.Missing is not null)
        {
            return;
        }

        await _postgres.InitializeAsync();
        var connection = await _postgres.CreateDatabaseAsync();
        await StartAsync(ShopApp.InPostgres(connection), mesh => mesh.UseDbContext<PathDb>().AddService<ITables, TablesService>(), AddDb);
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        AddDb(builder.Services);
        ProcessWithoutNode = builder.AddMeshOutbox(mesh => mesh.UsePostgresCluster(connection).AddContext<Tenant>()).Build();

        void AddDb(IServiceCollection services) => services.AddDbContext<PathDb>(options => options.UseNpgsql(connection).UseMeshOutbox());
    }

    public override async Task DisposeAsync()
    {
        ProcessWithoutNode?.Dispose();
        await base.DisposeAsync();
        await _postgres.DisposeAsync();
    }
}
