using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace Mesh.Transport;

/// <summary>
/// Binds the node's ports at startup, without listening. Before it listens, the node opens connections, to its database for example, and
/// the system could give one of them such a port. Thread-safe.
/// </summary>
internal sealed class HeldPorts : IDisposable
{
    private readonly ConcurrentDictionary<EndPoint, Socket> _held = new();

    /// <summary>Creates the options of a server that takes its ports from here.</summary>
    /// <param name="ports">The ports; null if none are held.</param>
    public static SocketTransportOptions Use(HeldPorts? ports)
    {
        var options = new SocketTransportOptions();
        if (ports is not null)
        {
            options.CreateBoundListenSocket = ports.Take;
        }

        return options;
    }

    /// <summary>Takes a port; port 0 is left to the server.</summary>
    /// <exception cref="SocketException">It can't be used.</exception>
    public void Hold(IPEndPoint endpoint)
    {
        if (endpoint.Port != 0 && !_held.ContainsKey(endpoint))
        {
            _held[endpoint] = SocketTransportOptions.CreateDefaultBoundListenSocket(endpoint);
        }
    }

    /// <summary>Takes a free port, and returns it.</summary>
    public int HoldFree(IPAddress address)
    {
        var socket = SocketTransportOptions.CreateDefaultBoundListenSocket(new IPEndPoint(address, 0));
        var endpoint = (IPEndPoint)socket.LocalEndPoint!;
        _held[endpoint] = socket;
        return endpoint.Port;
    }

    /// <summary>Takes a port, or a free port if that one is in use, and returns the port.</summary>
    /// <remarks>The socket listens at once. Otherwise, another process on Linux could bind the same port.</remarks>
    /// <exception cref="SocketException">The address cannot be used.</exception>
    public int HoldPreferredOrFree(IPEndPoint preferred)
    {
        Socket? socket = null;
        try
        {
            socket = SocketTransportOptions.CreateDefaultBoundListenSocket(preferred);
            socket.Listen();
        }
        catch (SocketException exception) when (
            preferred.Port != 0 && exception.SocketErrorCode is SocketError.AddressAlreadyInUse or SocketError.AccessDenied)
        {
            socket?.Dispose();
            return HoldPreferredOrFree(new IPEndPoint(preferred.Address, 0));
        }

        var endpoint = (IPEndPoint)socket.LocalEndPoint!;
        _held[endpoint] = socket;
        return endpoint.Port;
    }

    /// <summary>Hands a port over to the server that listens there.</summary>
    public Socket Take(EndPoint endpoint) =>
        _held.TryRemove(endpoint, out var socket) ? socket : SocketTransportOptions.CreateDefaultBoundListenSocket(endpoint);

    public void Dispose()
    {
        foreach (var endpoint in _held.Keys)
        {
            if (_held.TryRemove(endpoint, out var socket))
            {
                socket.Dispose();
            }
        }
    }
}
