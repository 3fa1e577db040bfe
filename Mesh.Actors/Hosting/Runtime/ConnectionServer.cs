using System.Net;
using Mesh.Administration;
using Mesh.Identity;
using Mesh.Inspection;
using Mesh.Primitives;
using Mesh.Transport;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Mesh.Hosting;

/// <summary>The Kestrel server of the data plane and of pbm; it serves no HTTP.</summary>
internal sealed class ConnectionServer : IHostedService, IDisposable
{
    private readonly MeshRuntime _runtime;
    private readonly Audit _audit;
    private readonly PaletteRegistry _palettes;
    private readonly ILogger<ConnectionServer> _log;
    private readonly KestrelServer _server;
    private readonly DataPlaneSocket _dataPlane;
    private ListenOptions? _pbm;
    private readonly Handshake? _handshake;

    public ConnectionServer(
        MeshRuntime runtime,
        Audit audit,
        DataPlaneSocket dataPlane,
        PaletteRegistry palettes,
        IServiceProvider provider,
        ILoggerFactory logs)
    {
        _runtime = runtime;
        _audit = audit;
        _dataPlane = dataPlane;
        _palettes = palettes;
        _log = logs.CreateLogger<ConnectionServer>();
        _handshake = runtime.Plane.Identity is { } identity
            ? new Handshake(identity, [Roles.Node], runtime.Options.Links.HelloTimeout) { GetDoubt = () => runtime.Plane.InboundDoubt }
            : null;

        var options = new KestrelServerOptions { ApplicationServices = provider };
        options.Listen(dataPlane.EndPoint, listen => listen.Run(ServeAsync));
        var pbmHost = runtime.Options.Pbm;
        options.Listen(new IPEndPoint(IPAddress.Parse(pbmHost.Host), pbmHost.Port), listen =>
        {
            _pbm = listen;
            listen.UseConnectionHandler<PbmConnectionHandler>();
        });

        var sockets = Options.Create(HeldPorts.Use(provider.GetService<HeldPorts>()));
        _server = new KestrelServer(
            Options.Create(options),
            new SocketListenerFactory(dataPlane, new SocketTransportFactory(sockets, logs), runtime.Node.Clock),
            logs);
    }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        _log.MeshVersionRuns(MeshVersion.Current);
        _audit.Check();

        // Binding does not wait for anything, and a cancellation would turn a request to stop into a failed start.
        await _server.StartAsync(new NoHttp(), CancellationToken.None).ConfigureAwait(false);
        _log.DataPlaneListens(_dataPlane.EndPoint);
        _log.PbmListens(_pbm!.IPEndPoint);
        if (_runtime.Options.Pbm.LogPalettesOnStartup)
        {
            _log.PalettesLoaded(string.Join(", ", _palettes.Descriptions.Select(palette => palette.Name)));
        }
    }

    public Task StopAsync(CancellationToken cancellationToken) => _server.StopAsync(cancellationToken);

    public void Dispose() => _server.Dispose();

    private async Task ServeAsync(ConnectionContext connection)
    {
        using var pass = _runtime.Plane.Limiter.Enter(connection);
        if (pass is null)
        {
            _runtime.Plane.RefusalLog.Record(
                connection,
                $"the limit of {_runtime.Options.Links.MaxConnections} open connections is reached (mesh.links.max-connections)");
            return;
        }

        KeepAlive.Begin(connection);
        if (_handshake is null)
        {
            await ServeAsync(connection, connection, pass).ConfigureAwait(false);
        }
        else
        {
            var (secured, fault) = await _handshake.AcceptAsync(connection).ConfigureAwait(false);
            if (secured is null)
            {
                _runtime.Plane.RefusalLog.Record(connection, fault!);
                return;
            }

            await using (secured.ConfigureAwait(false))
            {
                await ServeAsync(secured, connection, pass).ConfigureAwait(false);
            }
        }
    }

    private Task ServeAsync(ConnectionContext connection, ConnectionContext inner, ConnectionLimiter.Pass pass) =>
        new InboundLink(connection, _runtime.Plane, () => Admit(inner, pass)).RunAsync(); // does not throw

    private void Admit(ConnectionContext connection, ConnectionLimiter.Pass pass)
    {
        pass.Admit();
        (connection as SocketConnection)?.UseThread(_runtime.Plane.Threads);
    }

    /// <summary>
    /// Kestrel requires an application. It is never called: both endpoints handle their connections themselves.
    /// </summary>
    private sealed class NoHttp : IHttpApplication<object>
    {
        public object CreateContext(IFeatureCollection contextFeatures) => this;

        public Task ProcessRequestAsync(object context) => Task.CompletedTask;

        public void DisposeContext(object context, Exception? exception)
        {
        }
    }
}
