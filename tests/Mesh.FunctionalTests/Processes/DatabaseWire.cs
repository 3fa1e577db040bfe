using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Mesh.FunctionalTests.Processes;

/// <summary>A port of this machine that leads to the Unix socket of a PostgreSQL, until it is cut.</summary>
internal sealed class DatabaseWire : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ConcurrentBag<Socket> _sockets = [];
    private readonly UnixDomainSocketEndPoint _database;

    public DatabaseWire(string directory)
    {
        _database = new(Path.Combine(directory, ".s.PGSQL.5432"));
        _listener.Start();
        _ = AcceptAsync();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>Ends all connections, and takes no more.</summary>
    public void Cut()
    {
        _listener.Stop();
        foreach (var socket in _sockets)
        {
            socket.Dispose();
        }
    }

    public void Dispose() => Cut();

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                var client = await _listener.AcceptSocketAsync();
                var server = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
                _sockets.Add(client);
                _sockets.Add(server);
                await server.ConnectAsync(_database);
                _ = CopyAsync(client, server);
                _ = CopyAsync(server, client);
            }
        }
        catch (Exception cut) when (cut is SocketException or ObjectDisposedException)
        {
            // It is cut.
        }
    }

    private static async Task CopyAsync(Socket from, Socket to)
    {
        try
        {
            var buffer = new byte[65_536];
            for (int read; (read = await from.ReceiveAsync(buffer)) > 0;)
            {
                for (var sent = 0; sent < read;)
                {
                    sent += await to.SendAsync(buffer.AsMemory(sent, read - sent));
                }
            }
        }
        catch (Exception gone) when (gone is SocketException or ObjectDisposedException)
        {
            // So is the other side.
        }
        finally
        {
            from.Dispose();
            to.Dispose();
        }
    }
}
