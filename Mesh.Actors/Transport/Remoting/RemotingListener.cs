using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;

namespace Mesh.Transport;

/// <summary>The control plane's port: accepts connections, up to a limit.</summary>
internal sealed class RemotingListener(
    IPEndPoint endpoint, int limit, RefusalLog refusals, Func<ConnectionContext, ConnectionLimiter.Pass, Task> serve)
    : IAsyncDisposable
{
    private readonly ConnectionLimiter _limiter = new(limit, Math.Min(limit, ConnectionLimiter.MaxUnidentified));
    private IConnectionListener? _listener;
    private Task _accepting = Task.CompletedTask;

    /// <summary>How the socket is made.</summary>
    public SocketTransportOptions Options { get; init; } = new();

    /// <summary>Starts to listen.</summary>
    /// <returns>The local endpoint.</returns>
    public async Task<IPEndPoint> StartAsync()
    {
        var factory = new SocketTransportFactory(Microsoft.Extensions.Options.Options.Create(Options), NullLoggerFactory.Instance);
        _listener = await factory.BindAsync(endpoint).ConfigureAwait(false);
        _accepting = AcceptAsync(_listener);
        return (IPEndPoint)_listener.EndPoint;
    }

    public async ValueTask DisposeAsync()
    {
        if (_listener is null)
        {
            return;
        }

        await _listener.UnbindAsync().ConfigureAwait(false);
        await _accepting.ConfigureAwait(false);
        await _listener.DisposeAsync().ConfigureAwait(false);
    }

    private async Task AcceptAsync(IConnectionListener listener)
    {
        while (await listener.AcceptAsync().ConfigureAwait(false) is { } connection)
        {
            _ = ServeAsync(connection);
        }
    }

    private async Task ServeAsync(ConnectionContext connection)
    {
        try
        {
            using var pass = _limiter.Enter(connection);
            if (pass is null)
            {
                refusals.Record(connection, $"the limit of {limit} open connections is reached (mesh.links.max-connections)");
                return;
            }

            KeepAlive.Begin(connection);
            await Task.Yield(); // lets the accept loop continue
            await serve(connection, pass).ConfigureAwait(false);
        }
        finally
        {
            await connection.FlushAndFreeAsync(Task.CompletedTask, TimeProvider.System).ConfigureAwait(false);
        }
    }
}
