using Akka;
using Akka.Actor;
using Mesh.Administration;
using Mesh.Configuration;
using Mesh.Gateway.Connections;
using Mesh.Gateway.Dashboard.Hosting;
using Mesh.Gateway.Events;
using Mesh.Gateway.Hosting;
using Mesh.Gateway.Http;
using Mesh.Hosting;
using Mesh.Node.Telemetry;
using Mesh.Primitives;
using Mesh.Transport;
using Mesh.Upstreams;
using Microsoft.AspNetCore.Hosting.Server;

namespace Mesh.Node.Startup;

/// <summary>One node in this process: the runtime and its gateway.</summary>
internal sealed class NodeHost : IAsyncDisposable
{
    /// <summary>
    /// Time for requests at the gateway to end after its port is closed; it fits into the shutdown phase that closes the gateway.
    /// </summary>
    private static readonly TimeSpan GatewayTimeout = TimeSpan.FromMilliseconds(3_650);

    /// <summary>
    /// Time for what is left after the phases of the coordinated shutdown. The phases take at most 25 s; together with this and
    /// <see cref="DisposeTimeout"/> they stay below the 30 s of a supervisor.
    /// </summary>
    private static readonly TimeSpan HostTimeout = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan DisposeTimeout = TimeSpan.FromSeconds(1);

    private readonly WebApplication _app;
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    internal NodeHost(NodePlan plan, NodeCustomization? extras = null)
    {
        Plan = plan;
        extras ??= NodeCustomization.None;

        // Empty, because settings come from HOCON alone, not from the files and variables that ASP.NET Core would read.
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ApplicationName = "Mesh.Node" });
        builder.WebHost.UseKestrelCore();
        builder.WebHost.ConfigureKestrel(server => server.Listen(plan.Gateway));
        builder.Logging.AddNodeLog(plan);
        builder.Services.AddRoutingCore();
        builder.Services.AddSingleton<IHostLifetime, SignalFreeLifetime>();
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = HostTimeout);
        builder.Services.AddSingleton<HeldPorts>();
        extras.Configure(builder.Services);
        builder.Services.AddMesh(
            plan.Config,
            mesh =>
            {
                mesh.NameSuffix = NodeEnvironment.NameSuffixOfThisProcess; // the plan has the same name
                mesh.IsDevelopment = plan.IsDevelopment;
                ServiceFolder.Configure(mesh, builder.Services);
                extras.AddServices(mesh);
            },
            extras.Safeguards);
        if (plan.Gateway.Tls is { } tls)
        {
            var certificate = new ServerCertificate(tls);
            builder.Services.AddSingleton(certificate);
            builder.Services.AddSingleton<ICertificateSource>(certificate);
            builder.Services.AddSingleton<IReloadableCertificate>(certificate);
        }

        builder.Services.AddSingleton(plan.Upstreams);
        builder.Services.AddMeshGateway(plan.Gateway);
        builder.Services.AddMeshExport(plan.Telemetry, plan.Name);
        _app = builder.Build();
        _app.MapMeshGateway();
        _app.Lifetime.ApplicationStopping.Register(() => _ended.TrySetResult());
    }

    internal NodePlan Plan { get; }

    /// <summary>
    /// Completes when the node has left, asked or not: at the latest when the phases of its shutdown have timed out, even if an
    /// actor never releases its thread.
    /// </summary>
    internal Task Ended => _ended.Task;

    /// <summary>The observable state of the node and its cluster.</summary>
    internal IMeshState State => _app.Services.GetRequiredService<IMeshState>();

    /// <summary>The runtime with its components.</summary>
    internal MeshRuntime Runtime => _app.Services.GetRequiredService<MeshRuntime>();

    /// <summary>The node's service provider.</summary>
    internal IServiceProvider Services => _app.Services;

    /// <summary>Reloads the node's certificates.</summary>
    internal CertificateWatch Certificates => _app.Services.GetRequiredService<CertificateWatch>();

    /// <summary>The tokens that the node accepts.</summary>
    internal TokenStore Tokens => _app.Services.GetRequiredService<TokenStore>();

    /// <summary>The HTTP services that the node forwards to.</summary>
    internal UpstreamRegistry Upstreams => _app.Services.GetRequiredService<UpstreamRegistry>();

    /// <summary>The gateway's certificate; null without TLS.</summary>
    internal ServerCertificate? Certificate => _app.Services.GetService<ServerCertificate>();

    /// <summary>The node's actor system.</summary>
    internal ActorSystem System => _app.Services.GetRequiredService<ActorSystem>();

    /// <summary>Creates a logger of this node.</summary>
    internal ILogger LogOf(string category) => _app.Services.GetRequiredService<ILoggerFactory>().CreateLogger(category);

    /// <summary>Why the node ended itself, in words; null when something else ended it, or when it has not ended.</summary>
    internal string? EndReason => (CoordinatedShutdown.Get(System).ShutdownReason as MeshEnd)?.Why;

    internal async Task StartAsync()
    {
        PoolMinimum.Process.Raise(Plan.Options.Node.MinThreads);
        await _app.StartAsync().ConfigureAwait(false);
        Upstreams.OwnGateway = Plan.GatewayEntry;
        LogExposure();
        var shutdown = CoordinatedShutdown.Get(System);
        shutdown.AddTask(CoordinatedShutdown.PhaseClusterExiting, "close-gateway", CloseGatewayAsync);
        shutdown.AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, "tell-end", () =>
        {
            _ = CompleteEndedAsync(shutdown);
            return Task.FromResult(Done.Instance);
        });
        if (shutdown.ShutdownReason is not null)
        {
            _ = CompleteEndedAsync(shutdown); // the shutdown began while this node was still starting
        }
    }

    /// <summary>Cancels the start of a node that has to stop, so that no constructor delays it.</summary>
    internal void AbandonStart() => Services.GetRequiredService<ServiceStartup>().Abandon();

    /// <summary>Drains, closes the gateway, leaves the cluster and stops. Safe to call when the node has stopped already.</summary>
    /// <returns>The exit code for the reason why it stopped.</returns>
    internal async Task<int> StopAsync()
    {
        var (shutdown, lifecycle) = (CoordinatedShutdown.Get(System), Runtime.Lifecycle);
        await shutdown.Run(CoordinatedShutdown.ClrExitReason.Instance).ConfigureAwait(false);
        await FinishAsync(_app.StopAsync(), HostTimeout).ConfigureAwait(false);
        return lifecycle.AdjustExitCode(ExitCode.Of(shutdown.ShutdownReason));
    }

    public async ValueTask DisposeAsync() =>
        await FinishAsync(Task.Run(() => _app.DisposeAsync().AsTask()), DisposeTimeout).ConfigureAwait(false);

    /// <summary>
    /// Waits a limited time for a task that may never end, because an actor holds its thread: the process has to end anyway.
    /// </summary>
    private static async Task FinishAsync(Task last, TimeSpan timeout)
    {
        try
        {
            await last.WaitAsync(timeout).ConfigureAwait(false);
        }
        catch (Exception late) when (late is TimeoutException or OperationCanceledException)
        {
            // the shutdown has run, and logged what it had to log
        }
    }

    /// <summary>Completes <see cref="Ended"/> after the shutdown; running a shutdown that has begun joins it.</summary>
    private async Task CompleteEndedAsync(CoordinatedShutdown shutdown)
    {
        await shutdown.Run(shutdown.ShutdownReason ?? CoordinatedShutdown.ClrExitReason.Instance).ConfigureAwait(false);
        _ended.TrySetResult();
    }

    /// <summary>
    /// Closes the gateway, after the ring has changed: until then this node's own callers wait for the keys that it gave up, and
    /// then other nodes answer them.
    /// </summary>
    private async Task<Done> CloseGatewayAsync()
    {
        // Its connections never end by themselves.
        await _app.Services.GetRequiredService<DashboardHost>().StopAsync().ConfigureAwait(false);
        _app.Services.GetRequiredService<EventStreams>().End(); // neither do event streams
        using var timeout = new CancellationTokenSource(GatewayTimeout);
        await _app.Services.GetRequiredService<IServer>().StopAsync(timeout.Token).ConfigureAwait(false);
        return Done.Instance;
    }

    private void LogExposure()
    {
        var gateway = Plan.Gateway;
        if (gateway.IsLoopback)
        {
            return;
        }

        if (gateway.IsOpen(!Tokens.IsEmpty))
        {
            LogOf("Mesh.Gateway").GatewayOpen(gateway.ListenUrl);
        }
        else if (gateway.Tls is null)
        {
            LogOf("Mesh.Gateway").TokensUnencrypted(gateway.ListenUrl);
        }
    }
}
