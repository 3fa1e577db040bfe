using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Transport;
using Mesh.Identity;
using Mesh.Primitives;
using Mesh.Transport;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Mesh.Remoting;

/// <summary>
/// An Akka.Remote transport that uses Kestrel and <see cref="System.Net.Security.SslStream"/>. The transport replaces DotNetty and has the
/// same wire format. It supports TLS 1.3, reloads certificates and limits connections. An invalid peer certificate closes only that peer's
/// connection.
/// </summary>
/// <remarks>
/// The default Akka.NET transport shuts down the actor system when it rejects the certificate of a peer that it connects to
/// (<c>TcpHandlers.UserEventTriggered</c> runs the coordinated shutdown), and no setting prevents that. This transport reads its settings
/// from <c>akka.remote.dot-netty.tcp</c>.
/// </remarks>
internal sealed class MeshTransport : Akka.Remote.Transport.Transport, IAsyncDisposable
{
    private const int DefaultLimit = 1_024;

    private readonly TlsIdentity? _identity;
    private readonly CertificateDisputes? _disputes;
    private readonly ILogger _log;
    private readonly RefusalLog _refusals;
    private readonly HeldPorts? _ports;
    private readonly int _limit;
    private readonly TimeSpan _timeout;
    private readonly SocketConnectionContextFactory _factory;
    private readonly Associations _associations = new();
    private readonly HandshakeLimiter _handshakes = new();
    private readonly TaskCompletionSource<IAssociationEventListener> _listener = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private RemotingListener? _server;
    private Address? _local;

    /// <summary>Creates the transport. Called by Akka.NET.</summary>
    public MeshTransport(ActorSystem system, Config config)
    {
        ArgumentNullException.ThrowIfNull(system);
        ArgumentNullException.ThrowIfNull(config);

        System = system;
        Config = config;
        var setup = system.Settings.Setup.Get<RemotingSetup>();
        _identity = setup.HasValue ? setup.Value.Identity : null;
        _disputes = setup.HasValue ? setup.Value.Disputes : null;
        _ports = setup.HasValue ? setup.Value.Ports : null;
        _log = setup.HasValue ? setup.Value.Log : NullLogger.Instance;
        _limit = setup.HasValue ? setup.Value.Limit : DefaultLimit;
        _timeout = config.GetTimeSpan("connection-timeout");
        _refusals = setup.HasValue ? setup.Value.Refusals : new RefusalLog(new(_log, TimeProvider.System));
        _factory = new(new SocketConnectionFactoryOptions(), _log);
        SchemeIdentifier = _identity is null ? "tcp" : "ssl.tcp";
        MaximumPayloadBytes = config.GetByteSize("maximum-frame-size") ?? 128_000;
    }

    /// <inheritdoc/>
    public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        var host = Config.GetString("hostname");
        var address = host.Length == 0 ? IPAddress.Any
            : IPAddress.TryParse(host, out var given) ? given
            : (await Dns.GetHostAddressesAsync(host).ConfigureAwait(false))[0];
        var server = new RemotingListener(new IPEndPoint(address, Config.GetInt("port")), _limit, _refusals, ServeAsync)
        {
            Options = HeldPorts.Use(_ports),
        };
        _server = server;
        var bound = await server.StartAsync().ConfigureAwait(false);
        var name = Config.GetString("public-hostname") is { Length: > 0 } known ? known : host.Length > 0 ? host : Dns.GetHostName();
        var port = Config.GetInt("public-port") is var configured and > 0 ? configured : bound.Port;
        _local = new Address(SchemeIdentifier, System.Name, name, port);
        return (_local, _listener);
    }

    /// <inheritdoc/>
    public override bool IsResponsibleFor(Address remote) => true;

    /// <inheritdoc/>
    public override async Task<AssociationHandle> Associate(Address remoteAddress)
    {
        ArgumentNullException.ThrowIfNull(remoteAddress);

        using var timeout = new CancellationTokenSource(_timeout);
        try
        {
            return Track(await DialAsync(remoteAddress, timeout.Token).ConfigureAwait(false), remoteAddress);
        }
        catch (Exception fault)
        {
            var why = fault is OperationCanceledException
                ? $"the connection attempt timed out after {_timeout.TotalSeconds} s"
                : fault.Message;
            throw new InvalidAssociationException($"Cannot connect to {remoteAddress}: {why}", fault);
        }
    }

    /// <inheritdoc/>
    public override async Task<bool> Shutdown()
    {
        await _associations.CloseAllAsync().ConfigureAwait(false);
        await DisposeAsync().ConfigureAwait(false);
        return true;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_server is not null)
        {
            await _server.DisposeAsync().ConfigureAwait(false);
        }

        await _handshakes.DisposeAsync().ConfigureAwait(false);
        _factory.Dispose();
    }

    private async Task<ConnectionContext> DialAsync(Address remote, CancellationToken cancellation)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        ConnectionContext? connection = null;
        try
        {
            Retransmission.UseLinearTimeoutsWithReno(socket); // heartbeats and gossip go over the connection that their sender has dialled
            var host = HostName.RemoveBrackets(remote.Host!);
            LoopbackConnections.DisableRetries(socket, host);
            await socket.ConnectAsync(host, remote.Port!.Value, cancellation).ConfigureAwait(false);
            Retransmission.LimitTimeouts(socket); // after connecting, so that the limit does not change the retries of a SYN
            connection = _factory.Create(socket);
            return _identity is null
                ? connection
                : await SecureConnection.DialAsync(_identity, connection, name: null, cancellation).ConfigureAwait(false);
        }
        catch (Exception fault)
        {
            if (fault is CertificateRefusedException refusal)
            {
                _disputes?.Refuse(remote, refusal);
            }

            if (connection is not null)
            {
                await connection.DisposeAsync().ConfigureAwait(false);
            }

            socket.Dispose();
            throw;
        }
    }

    /// <summary>Serves the listener's side of one connection until it ends. Doesn't throw.</summary>
    private async Task ServeAsync(ConnectionContext connection, ConnectionLimiter.Pass pass)
    {
        try
        {
            var events = await _listener.Task.ConfigureAwait(false);
            var secure = connection;
            if (_identity is not null)
            {
                using var timeout = new CancellationTokenSource(_timeout);
                secure = await SecureConnection.AcceptAsync(_identity, connection, [Roles.Node], timeout.Token).ConfigureAwait(false);
            }

            var association = Track(secure, RemoteOf(connection));
            association.Greeted = () => GreetedAsync(pass);
            events.Notify(new InboundAssociation(association));
            await association.Ended.ConfigureAwait(false);
        }
        catch (Exception fault) when (fault is not OutOfMemoryException)
        {
            _refusals.Record(connection, WhyOf(fault));
        }
    }

    private async ValueTask<bool> GreetedAsync(ConnectionLimiter.Pass pass)
    {
        var isAccepted = await _handshakes.TakeAsync().ConfigureAwait(false);
        if (isAccepted)
        {
            pass.Admit();
        }

        return isAccepted;
    }

    private string WhyOf(Exception fault) =>
        fault is OperationCanceledException ? $"the client did not complete the handshake within {_timeout.TotalSeconds} s" : fault.Message;

    private MeshAssociation Track(ConnectionContext connection, Address remote)
    {
        var association = new MeshAssociation(connection, _local!, remote, (int)MaximumPayloadBytes, _refusals, TimeProvider.System);
        _associations.Add(association);
        return association;
    }

    private Address RemoteOf(ConnectionContext connection) =>
        connection.RemoteEndPoint is IPEndPoint { Address: var address, Port: var port }
        ? new Address(SchemeIdentifier, System.Name, $"{address}", port)
        : throw new InvalidOperationException($"{connection.RemoteEndPoint} is not an IP endpoint");
}
