using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace Mesh.Transport;

/// <summary>Where a node listens for requests of other nodes.</summary>
/// <remarks>
/// The port is one of the node's roles, so it must be known before the actor system exists: a free one is held from the start, without
/// listening.
/// </remarks>
internal sealed class DataPlaneSocket : IDisposable
{
    private readonly Socket? _held;
    private readonly HeldPorts? _ports;

    /// <param name="endpoint">The address to listen on; port 0 takes a free one.</param>
    /// <param name="ports">Holds the port if it was bound earlier; null if no ports are held.</param>
    public DataPlaneSocket(IPEndPoint endpoint, HeldPorts? ports = null)
    {
        _ports = ports;
        EndPoint = endpoint;
        if (endpoint.Port == 0)
        {
            _held = SocketTransportOptions.CreateDefaultBoundListenSocket(endpoint);
            EndPoint = (IPEndPoint)_held.LocalEndPoint!;
        }
    }

    /// <summary>The address, with the port that nodes connect to.</summary>
    public IPEndPoint EndPoint { get; }

    /// <summary>Opens the port. Call it once: the caller owns the socket.</summary>
    public Socket Listen()
    {
        var socket = _held ?? _ports?.Take(EndPoint) ?? SocketTransportOptions.CreateDefaultBoundListenSocket(EndPoint);
        socket.Listen();
        return socket;
    }

    public void Dispose() => _held?.Dispose();
}
