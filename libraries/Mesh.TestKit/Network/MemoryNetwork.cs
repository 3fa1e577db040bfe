using System.Collections.Concurrent;
using Mesh.Membership;
using Mesh.TestKit.Time;
using Microsoft.AspNetCore.Connections;

namespace Mesh.TestKit.Network;

/// <summary>The connections between the nodes of one cluster, in memory. They can be cut. Thread-safe.</summary>
/// <param name="work">Counts the bytes that are in transit.</param>
internal sealed class MemoryNetwork(PendingWork work)
{
    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<int, IControlPlane> _controlPlanes = new(); // by port
    private readonly ConcurrentDictionary<int, Func<ConnectionContext, Task>> _dataPlanes = new();
    private readonly HashSet<(int, int)> _cuts = []; // by the ports of control planes, the lower first

    // Associations are equal if their addresses are.
    private readonly HashSet<IBreakable> _connections = new(ReferenceEqualityComparer.Instance);

    /// <summary>Decides, by the name of the target node, whether a connection to its data plane is refused.</summary>
    public Func<string, bool> RefusesDataConnection { get; set; } = static _ => false;

    /// <summary>A data plane has the port behind that of its control plane.</summary>
    public static int DataPortOf(int port) => port + 1;

    /// <summary>Opens a node's control plane.</summary>
    public void Listen(IControlPlane plane, int port) => _controlPlanes[port] = plane;

    /// <summary>Opens a node's data plane.</summary>
    /// <param name="port">The port of the node's control plane.</param>
    /// <param name="serve">Serves a connection until it ends.</param>
    public void Listen(int port, Func<ConnectionContext, Task> serve) => _dataPlanes[port] = serve;

    /// <summary>Closes both planes of a node and all its connections.</summary>
    public void Disconnect(int port)
    {
        _controlPlanes.TryRemove(port, out _);
        _dataPlanes.TryRemove(port, out _);
        Break(connection => connection.Ends.One == port || connection.Ends.Other == port);
    }

    /// <summary>Breaks the connections between two nodes, and lets them make no others.</summary>
    public void Cut(int one, int other)
    {
        lock (_gate)
        {
            _cuts.Add(Pair(one, other));
        }

        Break(connection => Pair(connection.Ends.One, connection.Ends.Other) == Pair(one, other));
    }

    /// <summary>Lets two nodes connect again.</summary>
    public void Join(int one, int other)
    {
        lock (_gate)
        {
            _cuts.Remove(Pair(one, other));
        }
    }

    /// <summary>Finds the control plane of a node; null if it can't be reached.</summary>
    public IControlPlane? FindControlPlane(int from, int to) => IsCut(from, to) ? null : _controlPlanes.GetValueOrDefault(to);

    /// <summary>Opens a connection to a node's data plane.</summary>
    /// <exception cref="IOException">The node can't be reached.</exception>
    public ConnectionContext Connect(int from, MeshMember member)
    {
        var to = member.Address.Port!.Value;
        if (IsCut(from, to) || RefusesDataConnection(member.Name) || _dataPlanes.GetValueOrDefault(to) is not { } serve)
        {
            throw new IOException($"{member.Name} is unreachable");
        }

        var (near, far) = MemoryConnection.Pair(work, from, to);
        Add(near);
        _ = ServeAsync(serve, near, far);
        return near;
    }

    /// <summary>Adds a connection, which is broken when its nodes are cut from each other.</summary>
    public void Add(IBreakable connection)
    {
        lock (_gate)
        {
            _connections.Add(connection);
            if (!_cuts.Contains(Pair(connection.Ends.One, connection.Ends.Other)))
            {
                return;
            }
        }

        connection.Break();
    }

    /// <summary>Removes a connection that has ended.</summary>
    public void Remove(IBreakable connection)
    {
        lock (_gate)
        {
            _connections.Remove(connection);
        }
    }

    private async Task ServeAsync(Func<ConnectionContext, Task> serve, MemoryConnection near, MemoryConnection far)
    {
        await serve(far).ConfigureAwait(false);
        await far.DisposeAsync().ConfigureAwait(false);
        Remove(near);
    }

    private bool IsCut(int one, int other)
    {
        lock (_gate)
        {
            return _cuts.Contains(Pair(one, other));
        }
    }

    private void Break(Func<IBreakable, bool> which)
    {
        IBreakable[] broken;
        lock (_gate)
        {
            broken = [.. _connections.Where(which)];
            _connections.ExceptWith(broken);
        }

        Array.ForEach(broken, connection => connection.Break());
    }

    private static (int, int) Pair(int one, int other) => one < other ? (one, other) : (other, one);
}
