using System.Net;
using Akka.Configuration;
using Mesh.Administration;
using Mesh.Configuration;
using Mesh.Gateway.Configuration;
using Mesh.Gateway.Hosting;
using Mesh.Hosting;
using Mesh.Primitives;
using Mesh.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.Browser.Samples;

/// <summary>A gateway whose dashboard shows sample snapshots, with a new one each second.</summary>
internal sealed class SampleGateway : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly WebApplication _app;
    private readonly SampleClock _clock = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly SampleSnapshotSource _source;
    private readonly Task _publishing;
    private ClusterSnapshot _snapshot;

    private SampleGateway(ClusterSnapshot snapshot, string hocon)
    {
        _snapshot = snapshot;
        _source = new(Now(1));
        Port = Ports.Free();
        _app = Build(hocon);
        _publishing = PublishAsync();
    }

    internal int Port { get; }

    internal Uri Address => new($"http://127.0.0.1:{Port}/");

    /// <summary>Starts the gateway.</summary>
    /// <param name="snapshot">The snapshot to show.</param>
    /// <param name="hocon">The configuration of the gateway and of its tokens.</param>
    internal static async Task<SampleGateway> StartAsync(ClusterSnapshot snapshot, string hocon = "")
    {
        var gateway = new SampleGateway(snapshot, hocon);
        await gateway._app.StartAsync();
        return gateway;
    }

    /// <summary>Shows another snapshot immediately.</summary>
    internal void Show(ClusterSnapshot snapshot)
    {
        _snapshot = snapshot;
        _source.Publish(Now((_source.Latest?.Number ?? 0) + 1));
    }

    /// <summary>Revokes a token.</summary>
    internal void Withdraw(string name)
    {
        var options = _app.Services.GetRequiredService<MeshOptions>();
        _app.Services.GetRequiredService<TokenStore>().Replace(options.Tokens.RemoveAll(token => token.Name == name));
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _publishing;
        await _app.StopAsync();
        await _app.DisposeAsync();
        _stopping.Dispose();
    }

    private WebApplication Build(string hocon)
    {
        var config = ConfigurationFactory.ParseString($"mesh.gateway.port = {Port}\n{hocon}");
        var gateway = GatewayOptions.Read(new SettingsReader(config, MeshConfig.Reference(_ => null)));
        var options = MeshOptionsReader.Read(config).Options!;
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ApplicationName = "Mesh.Node" });
        builder.WebHost.UseKestrelCore();
        builder.WebHost.ConfigureKestrel(server => server.Listen(IPAddress.Loopback, Port));
        builder.Logging.SetMinimumLevel(LogLevel.Warning).AddSimpleConsole();
        builder.Services.AddRoutingCore();
        builder.Services.AddSingleton<TimeProvider>(_clock);
        builder.Services.AddSingleton(options);
        builder.Services.AddSingleton(new TokenStore(options.Tokens));
        builder.Services.AddSingleton<IMeshState>(new SampleState(() => _source.Latest));
        builder.Services.AddSingleton<IClusterSnapshotSource>(_source);
        builder.Services.AddSingleton<INodeQueryClient>(new RecordingQueryClient());
        builder.Services.AddSingleton(new Deployment(config)).AddSingleton<NodeModules>();
        builder.Services.AddMeshGateway(gateway);
        var app = builder.Build();
        app.MapMeshGateway();
        return app;
    }

    private async Task PublishAsync()
    {
        using var timer = new PeriodicTimer(Interval);
        try
        {
            while (await timer.WaitForNextTickAsync(_stopping.Token))
            {
                Show(_snapshot);
            }
        }
        catch (OperationCanceledException)
        {
            // the gateway stops
        }
    }

    private ClusterSnapshot Now(long number) => _snapshot with { Number = number, At = _clock.GetUtcNow() };
}
