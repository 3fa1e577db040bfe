using System.Collections.Concurrent;
using System.Security.Claims;
using Mesh.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Npgsql;
using Yarp.ReverseProxy.Forwarder;

namespace Mesh.Browser.Samples;

/// <summary>The jobs of <see cref="BalancedReplicas"/>.</summary>
[MeshService("billing")]
public interface IBillingJobs
{
    /// <summary>Succeeds.</summary>
    Task SendInvoice();

    /// <summary>Succeeds.</summary>
    Task SendReceipt();

    /// <summary>Fails until the bank is open.</summary>
    Task Charge();

    /// <summary>Runs until it is canceled.</summary>
    Task Export(CancellationToken cancellationToken);
}

/// <summary>Three replicas of an application with a cookie login, on PostgreSQL, behind a proxy that sends each request to the next replica.</summary>
/// <param name="addServices">Adds the application's services to a replica.</param>
internal sealed class BalancedReplicas(Action<MeshBuilder> addServices) : IAsyncDisposable
{
    private const string LoginPage = "<!DOCTYPE html><link rel=icon href=data:,><form method=post><button>Sign in as Anna</button></form>";

    private readonly PostgresProcess _postgres = new() { DeletesFilesOnStop = true };
    private readonly DirectoryInfo _keyRing = Directory.CreateTempSubdirectory("mesh-keys-");
    private readonly HttpMessageInvoker _client = new(new SocketsHttpHandler { UseProxy = false, UseCookies = false, AllowAutoRedirect = false });
    private readonly List<WebApplication> _replicas = [];
    private WebApplication? _proxy;
    private int _requests;

    public Uri Dashboard => new($"{_proxy!.Urls.Single()}/mesh/");

    public IServiceProvider Services => _replicas[0].Services;

    public BillingEvents Events { get; } = new();

    /// <summary>Makes the proxy refuse WebSockets.</summary>
    public bool BlocksWebSockets { get; set; }

    /// <summary>The number of the replica that has received each request for a page or a form.</summary>
    public ConcurrentQueue<int> PageRequests { get; } = [];

    private string ConnectionString => $"Host={_postgres.SocketDirectory};Username=mesh;Database=postgres";

    /// <summary>Adds the jobs that <see cref="Events"/> controls, and their schedule.</summary>
    public static void AddBilling(MeshBuilder mesh) => mesh
        .AddService<IBillingJobs, BillingJobs>(jobs => (jobs.MessageAttempts, jobs.BackgroundTimeout) = (1, TimeSpan.FromMinutes(10)))
        .AddSchedule<IBillingJobs>("yearly-invoices", "0 6 1 1 *", "UTC", jobs => jobs.SendInvoice());

    public async Task StartAsync()
    {
        await _postgres.CreateAsync("--no-sync");
        await _postgres.StartAsync();
        for (var number = 1; number <= 3; number++)
        {
            await StartReplicaAsync($"replica-{number}");
        }

        var builder = CreateBuilder();
        builder.Services.AddHttpForwarder();
        _proxy = builder.Build();
        _proxy.Run(ForwardAsync);
        await _proxy.StartAsync();
    }

    /// <summary>Moves the records of all jobs that have ended into the past.</summary>
    public async Task AgeRecordsAsync(TimeSpan age)
    {
        await using var database = NpgsqlDataSource.Create(ConnectionString);
        await using var command = database.CreateCommand(
            "update mesh_job_end set enqueued = enqueued - $1, started = started - $1, ended = ended - $1, expires = expires - $1");
        command.Parameters.AddWithValue(age);
        await command.ExecuteNonQueryAsync();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var app in _replicas.Append(_proxy).OfType<WebApplication>())
        {
            await app.StopAsync();
            await app.DisposeAsync();
        }

        _client.Dispose();
        await _postgres.StopAsync();
        _keyRing.Delete(recursive: true);
    }

    private static WebApplicationBuilder CreateBuilder()
    {
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        return builder;
    }

    private async Task StartReplicaAsync(string name)
    {
        var builder = CreateBuilder();
        builder.Services.AddSingleton(Events);
        builder.Services.AddDataProtection().PersistKeysToFileSystem(_keyRing);
        builder.Services.AddAuthentication().AddCookie(cookies => cookies.LoginPath = "/login");
        builder.Services.AddAuthorizationBuilder().AddPolicy("admins", policy => policy.RequireRole("Admin"));
        builder.AddMesh(mesh => addServices(mesh.UsePostgresCluster(ConnectionString)
            .Set("mesh.node.hostname", "127.0.0.1").Set("mesh.node.name", name)));
        var app = builder.Build();
        _replicas.Add(app);
        app.MapGet("/login", () => Results.Content(LoginPage, "text/html"));
        app.MapPost("/login", () => Results.SignIn(new(new ClaimsIdentity([new(ClaimTypes.Name, "anna"), new(ClaimTypes.Role, "Admin")], "Cookies"))));
        app.MapMesh("/mesh").WithDashboardPolicies(operatorPolicy: "admins");
        await app.StartAsync();
        await app.Services.GetRequiredService<IMeshState>().WaitUntilReadyAsync();
    }

    private async Task ForwardAsync(HttpContext context)
    {
        if (BlocksWebSockets && context.Request.Headers.Upgrade == "websocket")
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            return;
        }

        // Pages take turns apart from their assets, so that a form never returns to the replica of its page.
        var isPage = context.Request.Headers["Sec-Fetch-Dest"] == "document";
        var number = (isPage ? PageRequests.Count : Interlocked.Increment(ref _requests)) % _replicas.Count;
        if (isPage)
        {
            PageRequests.Enqueue(number);
        }

        await context.RequestServices.GetRequiredService<IHttpForwarder>().SendAsync(
            context, _replicas[number].Urls.Single(), _client, ForwarderRequestConfig.Empty, HttpTransformer.Empty); // keeps the Host header
    }

    /// <summary>What the jobs of all replicas share with the scenario.</summary>
    internal sealed class BillingEvents
    {
        public bool IsBankOpen { get; set; }

        public TaskCompletionSource ExportCanceled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    internal sealed class BillingJobs(BillingEvents events) : IBillingJobs
    {
        public Task SendInvoice() => Task.CompletedTask;

        public Task SendReceipt() => Task.CompletedTask;

        public Task Charge() => events.IsBankOpen ? Task.CompletedTask : throw new IOException("The bank is closed.");

        public async Task Export(CancellationToken cancellationToken)
        {
            await using var registration = cancellationToken.Register(() => events.ExportCanceled.TrySetResult());
            await events.ExportCanceled.Task;
            cancellationToken.ThrowIfCancellationRequested();
        }
    }
}
