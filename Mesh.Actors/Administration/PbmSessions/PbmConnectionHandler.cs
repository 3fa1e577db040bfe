using System.Net;
using System.Net.Sockets;
using Mesh.Administration;
using Mesh.Configuration;
using Mesh.Identity;
using Mesh.Primitives;
using Mesh.Transport;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.Inspection;

/// <summary>
/// Serves <c>pbm</c> clients on a Kestrel endpoint. Register it with <c>listen.UseConnectionHandler&lt;PbmConnectionHandler&gt;()</c>.
/// </summary>
/// <remarks>
/// One instance serves all endpoints of a node, so the endpoints share the session limit. If other machines can connect, the handler
/// accepts only TLS, and performs the TLS handshake itself. This class is thread-safe.
/// </remarks>
internal sealed class PbmConnectionHandler : ConnectionHandler, IRefusingPort
{
    private readonly PbmLimits _limits = PbmLimits.Default;
    private readonly ConnectionLimiter _limiter;
    private readonly PaletteRegistry _palettes;
    private readonly IServiceProvider _services;
    private readonly TimeProvider _clock;
    private readonly ILogger _logger;
    private readonly RefusalLog _refusals;
    private readonly Handshake? _handshake;
    private readonly bool _isExposed;
    private int _sessions;

    /// <summary>Creates the handler. Dependency injection calls this constructor (see <see cref="InspectionServices"/>).</summary>
    public PbmConnectionHandler(
        PaletteRegistry palettes, IServiceProvider services, TimeProvider clock, ILogger<PbmConnectionHandler> logger)
    {
        _palettes = palettes;
        _services = services;
        _clock = clock;
        _logger = logger;
        _refusals = new RefusalLog(new(logger, clock));
        _limiter = new ConnectionLimiter(_limits.Sessions + ConnectionLimiter.MaxUnidentified, ConnectionLimiter.MaxUnidentified);
        _isExposed = services.GetRequiredService<PbmOptions>().IsExposed;
        _handshake = services.GetService<TlsIdentity>() is { } identity
            ? new Handshake(
                identity,
                [Roles.Node, Roles.Operator, Roles.Viewer],
                services.GetRequiredService<LinkOptions>().HelloTimeout,
                TlsIdentity.UserProtocols)
            : null;
    }

    string IRefusingPort.Plane => "pbm";

    long IRefusingPort.Refused => _refusals.Count;

    /// <summary>Number of open sessions: clients that have completed their hello.</summary>
    internal int Sessions => Volatile.Read(ref _sessions);

    /// <inheritdoc/>
    public override async Task OnConnectedAsync(ConnectionContext connection)
    {
        _logger.ClientCame(connection.RemoteEndPoint);
        using var pass = _limiter.Enter(connection);
        if (pass is null)
        {
            Refuse(connection, "too many connections are open");
        }
        else if (!_isExposed && IsLocal(connection.LocalEndPoint))
        {
            await ServeAsync(connection, null, pass);
        }
        else
        {
            await ServeSecuredAsync(connection, pass);
        }

        _logger.ClientLeft(connection.RemoteEndPoint);
    }

    private static bool IsLocal(EndPoint? endPoint) =>
        endPoint is UnixDomainSocketEndPoint || (endPoint is IPEndPoint { Address: var address } && Loopback.Has(address));

    private async Task ServeSecuredAsync(ConnectionContext connection, ConnectionLimiter.Pass pass)
    {
        var (secured, fault) = _handshake is null ? (null,
            "remote pbm connections require TLS, but mesh.tls is not configured") : await _handshake.AcceptAsync(connection);
        if (secured is null)
        {
            Refuse(connection, fault!);
            return;
        }

        await using (secured)
        {
            await ServeAsync(secured, secured.Peer, pass);
        }
    }

    private async Task ServeAsync(ConnectionContext connection, CertificateSubject? certificate, ConnectionLimiter.Pass pass)
    {
        KeepAlive.Begin(connection);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(
            connection.ConnectionClosed,
            connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default);
        await using var channel = new SessionChannel(connection.Transport, _limits, _clock);
        var peer = new PbmPeer(
            _services.GetRequiredService<TokenStore>(), AddressOf(connection), isLocal: certificate is null, certificate, connection.LocalEndPoint);
        var isAdmitted = false;
        try
        {
            await new PbmSession(channel, peer, _palettes, _services, _logger).RunAsync(
                why => _refusals.Record(connection, why), Admit, stop.Token);
        }
        finally
        {
            if (isAdmitted)
            {
                Interlocked.Decrement(ref _sessions);
            }
        }

        string? Admit()
        {
            if (Interlocked.Increment(ref _sessions) > _limits.Sessions)
            {
                Interlocked.Decrement(ref _sessions);
                return $"the limit of {_limits.Sessions} open pbm sessions is reached. Close a session first";
            }

            isAdmitted = true;
            pass.Admit();
            return null;
        }
    }

    private void Refuse(ConnectionContext connection, string why)
    {
        _refusals.Record(connection, why);
        _services.GetRequiredService<Audit>().RecordRefusal(new AuditCaller("pbm", null, null, AddressOf(connection)), null, why);
    }

    private static string AddressOf(ConnectionContext connection) => connection.RemoteEndPoint?.ToString() ?? "a client";
}
