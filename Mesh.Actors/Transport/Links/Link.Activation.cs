using System.Net.Sockets;
using Mesh.FailureDetection;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>Activates and deactivates the link: beyond a full mesh, most links are inactive.</summary>
internal sealed partial class Link
{
    private bool _awaitsFirstDial; // until the first dial succeeds or fails, the peer is neither healthy nor suspect
    private TimeSpan _activatedAt;
    private OutboundLink? _publishedOn; // the connection over which this node's own state was published in full
    private volatile LinkPurpose _purpose;
    private volatile bool _isReachable = true;
    private volatile bool _wasUsed;

    /// <summary>Called when a request needs the link while it is inactive.</summary>
    public Action<Link>? ActivationRequested { get; set; }

    /// <summary>What the link is for, besides requests.</summary>
    public LinkPurpose Purpose
    {
        get => _purpose;
        set
        {
            if (_purpose != value)
            {
                _purpose = value;
                _publishedOn = null; // the peer received no states while it didn't need them
            }
        }
    }

    /// <summary>Whether the cluster considers the peer reachable. Only used while there is no link to judge it by.</summary>
    public bool IsReachable
    {
        get => _isReachable;
        set
        {
            if (_isReachable == value)
            {
                return;
            }

            lock (_gate)
            {
                _isReachable = value;
                Apply(Judge(plane.Clock.Monotonic()));
            }
        }
    }

    /// <summary>
    /// Time between pings while no requests are in flight; a link that is only for a lease is pinged less often, four times in
    /// the lease's duration. The lease of durable keys is shorter.
    /// </summary>
    public TimeSpan IdlePace
    {
        get
        {
            var (pace, lease) = (plane.Options.Detection.PingInterval, plane.Options.Lease.Duration / 4);
            if (plane.IsOverloadedReplica && _status.IsOrdinary && !plane.StandAside.StandsAside && !plane.StandAside.HasJustReturned)
            {
                return 2 * pace; // not while a replica stands aside, because its return relies on the usual pace
            }

            return _purpose == LinkPurpose.Lease && lease > pace && !plane.Services.HasDurable ? lease : pace;
        }
    }

    /// <summary>Activates the link; its owner must then start to keep it connected.</summary>
    /// <param name="isSuspectAtFirst">Whether routes avoid the peer until its first connection is up.</param>
    /// <returns>False if it was active already.</returns>
    public bool Activate(bool isSuspectAtFirst)
    {
        lock (_gate)
        {
            return ActivateLocked(isSuspectAtFirst);
        }
    }

    /// <summary>Whether there is a link to judge the peer by; if not, it is activated.</summary>
    public bool EnsureMonitored()
    {
        bool isNew;
        lock (_gate)
        {
            isNew = ActivateLocked(isSuspectAtFirst: false);
            if (!isNew)
            {
                return !_awaitsFirstDial;
            }
        }

        ActivationRequested?.Invoke(this);
        return false;
    }

    /// <summary>
    /// Called when a dial has failed. The first failure makes the peer suspect, and requests that wait for it look for another
    /// route.
    /// </summary>
    public void OnDialFailed(Exception exception)
    {
        bool isFirst;
        lock (_gate)
        {
            // A reset, a timeout or a refused handshake can come from a process that is running.
            if (exception is SocketException { SocketErrorCode: SocketError.ConnectionRefused })
            {
                _refusedAt = plane.Clock.Monotonic();
            }

            isFirst = _awaitsFirstDial;
            DialFailedLocked(plane.Clock.Monotonic());
        }

        if (isFirst)
        {
            sender.WakeWaiting();
        }
    }

    /// <summary>
    /// Whether the link was used since the last call, or must stay active: it has no connection, is suspect, or is the only
    /// evidence for a peer that the cluster considers unreachable.
    /// </summary>
    public bool TestAndResetUse()
    {
        var isUsed = _wasUsed || InFlight > 0 || _isSuspect || !_isReachable || !IsConnected;
        _wasUsed = false;
        return isUsed;
    }

    /// <summary>Closes the connection and deactivates the link; false if requests use it after all.</summary>
    public bool TryDeactivate()
    {
        OutboundLink? connection;
        lock (_gate)
        {
            // Requests are counted before they look for the connection: either they are seen here, or they find none.
            connection = Interlocked.Exchange(ref _connection, null);
            if (InFlight > 0)
            {
                Volatile.Write(ref _connection, connection);
                return false;
            }

            _monitor = null;
            _awaitsFirstDial = false;
            Apply(Judge(plane.Clock.Monotonic()));
        }

        connection?.Close("the connection was idle (mesh.links.idle-after)");
        return true;
    }

    /// <summary>Publishes this node's state to the peer, if there is a connection.</summary>
    /// <param name="onlyChanges">Whether to leave out the ring states that the peer already has.</param>
    public void PublishState(bool onlyChanges = false)
    {
        if (Volatile.Read(ref _connection) is { } connection)
        {
            _publishedOn = connection.PublishState(plane.States, onlyChanges) ? connection : null;
        }
    }

    /// <summary>Relays other nodes' states to the peer, if there is a connection.</summary>
    public void RelayStates(ReadOnlySpan<StateKey> keys) => Volatile.Read(ref _connection)?.RelayStates(plane.States, keys);

    /// <summary>Sends the peer a digest of all states that this node knows, if there is a connection.</summary>
    public void SendDigest()
    {
        if (Volatile.Read(ref _connection) is not { } connection)
        {
            return;
        }

        if (_publishedOn != connection)
        {
            PublishState();
        }

        if (_publishedOn == connection) // a digest confirms to the peer what it received before
        {
            connection.SendDigest(plane.States);
        }
    }

    private void PublishFirst(OutboundLink connection)
    {
        _publishedOn = _purpose is LinkPurpose.Mesh or LinkPurpose.Neighbour && connection.PublishState(plane.States) ? connection : null;
        if (_purpose == LinkPurpose.Neighbour && _publishedOn == connection)
        {
            connection.SendDigest(plane.States);
        }
    }

    private void MarkUsed()
    {
        if (!_wasUsed) // a write each time would slow down concurrent senders
        {
            _wasUsed = true;
        }
    }

    /// <summary>Activates the link for a request that found no connection.</summary>
    private OutboundLink? ActivateForRequest(out SendResult result)
    {
        MarkUsed();
        bool isNew;
        lock (_gate)
        {
            isNew = _connection is null && ActivateLocked(isSuspectAtFirst: false);
            result = _awaitsFirstDial ? SendResult.Dialling : SendResult.NotConnected;
            if (!isNew)
            {
                return _connection;
            }
        }

        ActivationRequested?.Invoke(this);
        return null;
    }

    private bool ActivateLocked(bool isSuspectAtFirst)
    {
        if (_monitor is not null || _disposed)
        {
            return false;
        }

        var now = plane.Clock.Monotonic();
        _monitor = new PeerMonitor(plane.Options.Detection);
        (_awaitsFirstDial, _activatedAt) = (!isSuspectAtFirst, now);
        Apply(Judge(now));
        return true;
    }

    private void DialFailedLocked(TimeSpan now)
    {
        if (_awaitsFirstDial)
        {
            _awaitsFirstDial = false;
            _monitor?.NotReached(now);
            Apply(Judge(now));
        }
    }

    /// <summary>
    /// Judges the peer by its link while that is active, and otherwise only by whether the cluster considers it reachable.
    /// </summary>
    private Suspicion Judge(TimeSpan now)
    {
        if (_monitor is null || _awaitsFirstDial)
        {
            return _isReachable
                ? new Suspicion(SuspicionState.Unlinked, 0, SuspicionCause.None)
                : new Suspicion(SuspicionState.Suspect, 0, SuspicionCause.Unreachable);
        }

        var suspicion = _monitor.Judge(now);
        var cause = _receivedStatus.AsideBecause switch
        {
            ReplicaProblem.ThreadPoolStarved => SuspicionCause.ThreadPoolStarved,
            ReplicaProblem.StoreLost => SuspicionCause.StoreLost,
            ReplicaProblem.StoreSlow => SuspicionCause.StoreSlow,
            ReplicaProblem.PortUnreachable => SuspicionCause.DataPortUnreachable,
            _ => SuspicionCause.None, // a drain is no fault, and the peer answers each request that it does not serve
        };
        return cause == SuspicionCause.None || MeansSilence(suspicion) ? suspicion : new(SuspicionState.Suspect, suspicion.Phi, cause);
    }
}
