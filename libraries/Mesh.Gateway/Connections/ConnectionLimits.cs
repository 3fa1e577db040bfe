using System.Net;
using Mesh.Administration;
using Mesh.Gateway.Configuration;
using Mesh.Gateway.Http;
using Mesh.Primitives;
using Mesh.Telemetry;
using Mesh.Transport;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Mesh.Gateway.Connections;

/// <summary>
/// Limits the connections of all callers, and of each address. When there is no room for another, a connection without running
/// requests is closed: approximately the one that has been idle for longest. Thread-safe.
/// </summary>
/// <remarks>
/// So connections that send nothing, or send it slowly, displace each other and not active callers. They are examined in order of
/// arrival; one that was used since it was last examined moves to the end instead. nginx drains its idle connections in a similar
/// way.
/// </remarks>
internal sealed class ConnectionLimits : IRefusingPort
{
    private readonly GatewayOptions _gateway;
    private readonly TokenStore _tokens;
    private readonly ThrottledLog _log;
    private readonly Lock _gate = new();
    private readonly LinkedList<GatewayConnection> _open = new();
    private readonly Dictionary<IPAddress, int> _byAddress = [];
    private long _refused;

    internal ConnectionLimits(GatewayOptions gateway, IServiceProvider provider)
    {
        _gateway = gateway;
        _tokens = provider.GetRequiredService<TokenStore>();
        _log = new(provider.GetRequiredService<ILogger<ConnectionLimits>>(), provider.GetRequiredService<TimeProvider>());
    }

    string IRefusingPort.Plane => "gateway";

    long IRefusingPort.Refused => Interlocked.Read(ref _refused);

    /// <summary>The connections that count.</summary>
    internal int Open
    {
        get
        {
            lock (_gate)
            {
                return _open.Count;
            }
        }
    }

    /// <summary>Makes an endpoint check the limits before anything else.</summary>
    internal void Guard(ListenOptions listen) => listen.Use(next => async connection =>
    {
        var address = (connection.RemoteEndPoint as IPEndPoint)?.Address ?? IPAddress.None;
        var own = new LinkedListNode<GatewayConnection>(new(connection));
        if (Enter(own, address) is { } refusal)
        {
            Interlocked.Increment(ref _refused);
            _log.Of(address.ToString()).GatewayRefused(address, refusal);
            connection.Abort(new ConnectionAbortedException(refusal));
            return;
        }

        try
        {
            connection.Features.Set(own.Value);
            await next(connection);
        }
        finally
        {
            Leave(own, address);
        }
    });

    /// <summary>Counts a connection.</summary>
    /// <returns>Why it is refused; null when it is accepted.</returns>
    private string? Enter(LinkedListNode<GatewayConnection> own, IPAddress address)
    {
        var (most, mostOfAddress) = (_gateway.Limits.MaxConnections, MostOf(address));
        GatewayConnection? displaced = null;
        lock (_gate)
        {
            var ofAddress = _byAddress.GetValueOrDefault(address);
            if (mostOfAddress > 0 && ofAddress >= mostOfAddress)
            {
                return $"the address has reached its limit of {mostOfAddress} connections (mesh.gateway.limits.connections-per-address)";
            }

            if (most > 0 && _open.Count >= most && (displaced = Displace()) is null)
            {
                return $"mesh.gateway.limits.max-connections is {most}, and all connections are busy";
            }

            _byAddress[address] = ofAddress + 1;
            _open.AddLast(own);
        }

        if (displaced is not null)
        {
            Interlocked.Increment(ref _refused);
            _log.Of("displaced").GatewayDisplaced(most);
            displaced.Close();
        }

        return null;
    }

    /// <summary>Removes a connection without running requests; null when there is none.</summary>
    private GatewayConnection? Displace()
    {
        // Two rounds: in the first, each connection may have been used since it was last examined.
        for (var looks = 2 * _open.Count; looks > 0; looks--)
        {
            var oldest = _open.First!;
            _open.RemoveFirst();
            if (oldest.Value.TryDisplace())
            {
                return oldest.Value;
            }

            _open.AddLast(oldest);
        }

        return null;
    }

    private void Leave(LinkedListNode<GatewayConnection> own, IPAddress address)
    {
        lock (_gate)
        {
            own.List?.Remove(own); // unless it was displaced
            if (--_byAddress[address] == 0)
            {
                _byAddress.Remove(address);
            }
        }
    }

    /// <summary>Loopback addresses have no limit by default: all callers on this machine share them.</summary>
    private int MostOf(IPAddress address) => _gateway.Limits.ConnectionsPerAddress is null && Loopback.Has(address)
        ? 0
        : _gateway.Limits.ConnectionsPerAddressWhen(_gateway.IsOpen(!_tokens.IsEmpty));
}
