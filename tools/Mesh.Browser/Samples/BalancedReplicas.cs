using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Mesh.Administration;
using Mesh.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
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

/// <summary>Three replicas of <see cref="ReplicaApp"/> on PostgreSQL, behind a proxy with TLS that sends each request to the next replica.</summary>
/// <param name="addServices">Adds the application's services to a replica.</param>
/// <param name="namePrefix">The start of the replicas' names.</param>
internal sealed class BalancedReplicas(Action<MeshBuilder> addServices, string namePrefix = "replica-") : IAsyncDisposable
{
    public const string LongSchedule = "yearly-reconciliation-of-all-partner-accounts";

    private readonly PostgresProcess _postgres = new() { DeletesFilesOnStop = true, TcpPort = Ports.Free() };
    private readonly int _databasePort = Ports.Free();
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mesh-replicas-");
    private readonly HttpMessageInvoker _client = new(new SocketsHttpHandler { UseProxy = false, UseCookies = false, AllowAutoRedirect = false });
    private readonly List<WebApplication> _replicas = [];
    private readonly List<TcpRelay> _relays = [];
    private WebApplication? _proxy;
    private int _requests;

    public Uri Dashboard => new($"{_proxy!.Urls.Single()}/mesh/");

    public IServiceProvider Services => _replicas[0].Services;

    public LoginProvider Provider { get; } = new();

    /// <summary>All replicas reach the database through this relay.</summary>
    public TcpRelay Database => _relays[0];

    /// <summary>The other replicas reach the data port of the last replica through this relay.</summary>
    public TcpRelay LastDataPort => _relays[^1];

    public string FirstUrl => _replicas[0].Urls.Single();

    /// <summary>The only replica to which the proxy sends requests; null for round robin.</summary>
    public string? PinnedUrl { get; set; }

    /// <summary>Makes the proxy send each form to two replicas at the same time.</summary>
    public bool DuplicatesForms { get; set; }

    /// <summary>Where the second replica has redirected each duplicated form.</summary>
    public ConcurrentQueue<string?> DuplicateResults { get; } = [];

    public BillingEvents Events { get; } = new();

    /// <summary>Makes the proxy refuse WebSockets.</summary>
    public bool BlocksWebSockets { get; set; }

    /// <summary>The number of the replica that has received each request for a page or a form.</summary>
    public ConcurrentQueue<int> PageRequests { get; } = [];

    private string ConnectionString => $"Host=127.0.0.1;Port={_databasePort};Username=mesh;Database=postgres";

    /// <summary>Adds the jobs that <see cref="Events"/> controls, and their schedule.</summary>
    public static void AddBilling(MeshBuilder mesh) => mesh
        .AddService<IBillingJobs, BillingJobs>(jobs => (jobs.MessageAttempts, jobs.BackgroundTimeout) = (1, TimeSpan.FromMinutes(10)))
        .AddSchedule<IBillingJobs>("yearly-invoices", "0 6 1 1 *", "UTC", jobs => jobs.SendInvoice());

    /// <summary>Adds work for every form of the dashboard.</summary>
    public static void AddEverything(MeshBuilder mesh) => AddBilling(mesh
        .AddService<ISampleWebhooks, SampleWork.Webhooks>()
        .AddWorkflow<IDelivery, SampleWorkflow>()
        .AddWorkflow<ISampleShipping, SampleWork.Shipping>()
        .AddLimit("carrier", limit => limit.Concurrency = 4)
        .AddSchedule<IBillingJobs>(LongSchedule, "0 6 1 1 *", "America/Argentina/Buenos_Aires", jobs => jobs.SendReceipt()));

    public async Task StartAsync()
    {
        await _postgres.CreateAsync("--no-sync");
        await _postgres.StartAsync();
        await Provider.StartAsync();
        _relays.Add(new(new(IPAddress.Loopback, _databasePort), new(IPAddress.Loopback, _postgres.TcpPort!.Value)));
        for (var number = 1; number <= 3; number++)
        {
            await StartReplicaAsync($"{namePrefix}{number}");
        }

        var builder = ReplicaApp.CreateBuilder("https://127.0.0.1:0");
        builder.WebHost.ConfigureKestrel(server => server.ConfigureHttpsDefaults(https => https.ServerCertificate = CreateCertificate()));
        builder.Services.AddHttpForwarder();
        _proxy = builder.Build();
        _proxy.Run(ForwardAsync);
        await _proxy.StartAsync();
    }

    /// <summary>Describes a further replica of this cluster.</summary>
    public ReplicaApp Describe(string name) => new(name, $"http://127.0.0.1:{Ports.Free()}", ConnectionString, Provider.Authority, _folder.FullName);

    /// <summary>Stops the database for good.</summary>
    public Task StopDatabaseAsync() => _postgres.StopAsync();

    /// <summary>Returns the audit entries of all replicas.</summary>
    public IEnumerable<AuditEntry> ReadAudit() => _folder.EnumerateFiles("*.jsonl")
        .SelectMany(file => File.ReadLines(file.FullName))
        .Select(line => JsonSerializer.Deserialize<AuditEntry>(line, JsonSerializerOptions.Web)!);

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

        foreach (var relay in _relays)
        {
            await relay.DisposeAsync();
        }

        _client.Dispose();
        await Provider.DisposeAsync();
        await _postgres.StopAsync();
        _folder.Delete(recursive: true);
    }

    private static X509Certificate2 CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = TimeProvider.System.GetUtcNow();
        return new CertificateRequest("CN=127.0.0.1", key, HashAlgorithmName.SHA256).CreateSelfSigned(now.AddHours(-1), now.AddDays(1));
    }

    /// <summary>The replica listens on 127.0.0.3, and tells its peers the address of its relays.</summary>
    private async Task StartReplicaAsync(string name)
    {
        var (address, ports) = (IPAddress.Parse("127.0.0.3"), Ports.Free(2));
        _relays.AddRange(ports.Select(port => new TcpRelay(new(IPAddress.Loopback, port), new(address, port))));
        var app = Describe(name).Build(
            mesh => addServices(mesh.Set("mesh.node.bind-hostname", $"{address}").Set("mesh.node.port", $"{ports[0]}").Set("mesh.node.data-port", $"{ports[1]}")),
            Events);
        _replicas.Add(app);
        await app.StartAsync();
        await app.Services.GetRequiredService<IMeshState>().WaitUntilReadyAsync();
    }

    private async Task ForwardAsync(HttpContext context)
    {
        if (BlocksWebSockets && (context.Request.Headers.Upgrade == "websocket" || HttpMethods.IsConnect(context.Request.Method))) // HTTP/1.1 or 2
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

        context.Request.Headers["X-Forwarded-Proto"] = "https";
        var duplicate = DuplicatesForms && isPage && HttpMethods.IsPost(context.Request.Method)
            ? SendDuplicateAsync(await CopyAsync(context.Request, _replicas[(number + 1) % _replicas.Count].Urls.Single()))
            : Task.CompletedTask;
        await context.RequestServices.GetRequiredService<IHttpForwarder>().SendAsync(
            context, PinnedUrl ?? _replicas[number].Urls.Single(), _client, ForwarderRequestConfig.Empty, HttpTransformer.Empty); // keeps the Host header
        await duplicate;
    }

    private static async Task<HttpRequestMessage> CopyAsync(HttpRequest request, string replica)
    {
        var body = new MemoryStream();
        await request.Body.CopyToAsync(body);
        (request.Body, body.Position) = (body, 0);
        var copy = new HttpRequestMessage(HttpMethod.Post, $"{replica}{request.Path}{request.QueryString}")
        {
            Content = new ByteArrayContent(body.ToArray()) { Headers = { { "Content-Type", request.ContentType } } },
        };
        foreach (var (name, values) in request.Headers)
        {
            copy.Headers.TryAddWithoutValidation(name, string.Join("; ", values.ToArray()));
        }

        return copy;
    }

    private async Task SendDuplicateAsync(HttpRequestMessage request)
    {
        using (request)
        {
            using var response = await _client.SendAsync(request, CancellationToken.None);
            DuplicateResults.Enqueue(response.Headers.Location?.OriginalString);
        }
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
