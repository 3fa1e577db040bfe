using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.FailureDetection;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>
/// One incarnation of a peer, as this node reaches it: its connection, its requests in flight, and its suspicion.
/// </summary>
/// <remarks>
/// Thread-safe. While it is active, <see cref="LinkActor"/> keeps it connected and <see cref="DetectorActor"/> checks it on each
/// tick. An inactive link costs nothing, and the first request activates it: see <c>Link.Activation.cs</c>.
/// </remarks>
internal sealed partial class Link(MeshMember member, DataPlane plane, IRequestSender sender)
    : IPeer, IMonitoredPeer, IStandAsideLink, ILinkEvents, IDisposable
{
    private const string NoMember = "the peer is no longer a cluster member";

    private readonly Lock _gate = new();
    private readonly HostPort _address = Voters.AddressOf(member.Address);
    private readonly TimeSpan? _readLease = member.ReadLease;
    private readonly TimeSpan _knownSince = plane.Clock.Monotonic();
    private PeerMonitor? _monitor; // null while the link is inactive
    private OutboundLink? _connection;
    private volatile bool _isSuspect;
    private volatile bool _isSilent;
    private volatile bool _isDraining;
    private volatile bool _isLeaving;
    private volatile ReplicaStatus _status = ReplicaStatus.None; // the received status, while it counts
    private ReplicaStatus _receivedStatus = ReplicaStatus.None;
    private TimeSpan? _refusedAt; // when the peer's port last refused a connection
    private bool _wasAbsent; // at the previous check
    private int _inFlight;
    private bool _disposed;
    private ITimer? _lastReplies; // until it fires, a peer that has left may still reply

    /// <summary>Called when a connection that was up is lost, with the cause.</summary>
    public Action<string>? Lost { get; set; }

    public MeshMember Member { get; } = member;

    public string Name => Member.Name;

    public string PeerName => Member.Name;

    public NodeIdentity Identity { get; } = new(member.Name, member.Incarnation);

    public bool IsSuspect => _isSuspect;

    public bool IsSilent => _isSilent;

    /// <inheritdoc/>
    public bool CanStandIn => _readLease is not null && _status.CanStandIn;

    /// <inheritdoc/>
    public bool IsAbsent => _status.StandsAside || (_isSuspect && GetAbsenceFacts().IsAbsent);

    /// <inheritdoc/>
    public ReplicaStatus Status => _status;

    /// <inheritdoc/>
    public TimeSpan? UnreachedFor
    {
        get
        {
            lock (_gate)
            {
                var mayBeStarting = !HasAnswered && IsNew && _refusedAt is null;
                var now = plane.Clock.Monotonic();
                var isUnanswered = _monitor is not null && Judge(now) is { IsSuspect: true, IsStandingAside: false };
                return isUnanswered && !mayBeStarting && !_isDraining && !_isLeaving ? now - (_monitor!.HeardAt ?? _activatedAt) : null;
            }
        }
    }

    /// <inheritdoc cref="AbsenceFacts.HasRefused"/>
    public bool HasRefused => GetAbsenceFacts().HasRefused;

    /// <summary>Whether the peer's latest report says that it is draining.</summary>
    public bool IsDraining => _isDraining;

    /// <inheritdoc/>
    public bool IsLeaving
    {
        get => _isLeaving;
        set => _isLeaving = value;
    }

    public bool IsConnected => Volatile.Read(ref _connection) is not null;

    /// <summary>Whether the peer is a replica within its <see cref="JoinGrace"/>.</summary>
    public bool IsNew => plane.JoinGrace.Covers(_knownSince);

    /// <summary>Whether the peer has answered on this node's own connection since the link was activated.</summary>
    public bool HasAnswered
    {
        get
        {
            lock (_gate)
            {
                return _monitor?.HeardAt is not null;
            }
        }
    }

    /// <summary>When the peer last sent anything, on either connection; null if it never did.</summary>
    public TimeSpan? HeardAt
    {
        get
        {
            lock (_gate)
            {
                var reported = plane.States.LastReceivedAt(Identity);
                return _monitor?.HeardAt is { } heard && !(reported > heard) ? heard : reported;
            }
        }
    }

    public int InFlight => Volatile.Read(ref _inFlight);

    public Suspicion Suspicion
    {
        get
        {
            lock (_gate)
            {
                return Judge(plane.Clock.Monotonic());
            }
        }
    }

    public bool AwaitsPong
    {
        get
        {
            lock (_gate)
            {
                return _monitor?.AwaitsPong == true;
            }
        }
    }

    public TimeSpan? RoundTrip
    {
        get
        {
            lock (_gate)
            {
                return _monitor?.SmoothedRoundTrip;
            }
        }
    }

    /// <summary>The peer's state as this node sees it.</summary>
    public PeerState State =>
        new(Name, IsConnected, Suspicion, InFlight, RoundTrip, plane.Clock.Monotonic() - _knownSince)
        {
            Doubt = plane.States.NodeOf(Identity)?.State.Doubt ?? 1,
            IsDraining = IsDraining,
        };

    public SendResult TrySend(InFlightRequest request)
    {
        Interlocked.Increment(ref _inFlight); // before reading the connection: see TryDeactivate
        var result = SendResult.NotConnected;
        if ((Volatile.Read(ref _connection) ?? ActivateForRequest(out result)) is { } connection)
        {
            MarkUsed();
            try
            {
                result = connection.TrySend(request);
            }
            catch (Exception fault)
            {
                // Nothing was appended, so the request still belongs to the caller.
                plane.ThrottledLog.Of(request.Service).RequestUnwritable(fault, request.Service);
            }
        }

        if (result != SendResult.Sent)
        {
            Interlocked.Decrement(ref _inFlight);
        }

        return result;
    }

    public void AttemptEnded() => Interlocked.Decrement(ref _inFlight);

    public void Cancel(ulong id) => Volatile.Read(ref _connection)?.TrySendCancel(id);

    /// <summary>Sets a connection whose hello was answered: from here on, requests are sent over it.</summary>
    /// <returns>False if the link was disposed or deactivated meanwhile; the connection is then closed.</returns>
    public bool Connected(OutboundLink connection)
    {
        if (!TrySetConnection(connection))
        {
            connection.Close("this node stopped using the connection");
            return false;
        }

        sender.WakeWaiting();
        return true;
    }

    /// <inheritdoc/>
    public Suspicion Check(TimeSpan now, double doubt)
    {
        var (wasSuspect, wasAbsent) = (_isSuspect, _wasAbsent);
        var suspicion = PingAndJudge(now, doubt);
        _wasAbsent = plane.Leases.IsReplica && IsAbsent; // with seeds, the stand-in must still wait for the voters
        if (wasSuspect != suspicion.IsSuspect || wasAbsent != _wasAbsent)
        {
            sender.WakeWaiting(); // requests that wait for the peer can be sent, or need not wait any more
        }

        return suspicion;
    }

    /// <summary>Applies the peer's latest <see cref="ReplicaStatus"/>. Called when one is received, and when this link is new.</summary>
    public void ApplyPeerStatus()
    {
        ReplicaStatus before;
        lock (_gate)
        {
            before = _receivedStatus;
            _receivedStatus = plane.Statuses.Find(Identity)?.Status ?? before;
            if (ReferenceEquals(before, _receivedStatus))
            {
                return;
            }

            Apply(Judge(plane.Clock.Monotonic()));
        }

        if (!before.IsOrdinary || !_status.IsOrdinary)
        {
            sender.WakeWaiting();
        }
    }

    private AbsenceFacts GetAbsenceFacts()
    {
        lock (_gate)
        {
            var heardAt = HeardAt ?? _knownSince;

            // A peer without a link had no reason to send anything. With seeds, the voters prove the silence.
            var silentSince = plane.Leases.IsReplica && _isReachable && _activatedAt > heardAt ? _activatedAt : heardAt;
            return new(plane.Clock.Monotonic() - silentSince, _readLease)
            {
                IsReplica = plane.Leases.IsReplica,
                HasRefused = _refusedAt > heardAt,
                HasConnection = IsConnected || plane.Statuses.HasInboundConnection(Identity),
                IsConnecting = _isReachable && !HasAnswered,
                IsStopping = _isDraining || _isLeaving,
            };
        }
    }

    private bool TrySetConnection(OutboundLink connection)
    {
        lock (_gate)
        {
            if (_disposed || _monitor is null)
            {
                return false;
            }

            var now = plane.Clock.Monotonic();
            _monitor.Connected(now);
            _refusedAt = null;
            _awaitsFirstDial = false;
            Apply(Judge(now));
            Volatile.Write(ref _connection, connection);
            PublishFirst(connection);
            return true;
        }
    }

    private Suspicion PingAndJudge(TimeSpan now, double doubt)
    {
        plane.Leases.Confirmations.EndOverdue(now);
        lock (_gate)
        {
            if (_monitor is null)
            {
                return Judge(now);
            }

            _monitor.Doubt = doubt;
            _monitor.IdlePace = IdlePace;
            if (_awaitsFirstDial && now - _activatedAt >= plane.Options.Detection.MinPingTimeout * doubt)
            {
                DialFailedLocked(now);
            }

            var asks = plane.Leases.Silences.IsAsking(now) && plane.Leases.Voters.IndexOf(_address) != Quorum.None;
            if (_connection is { } connection && _monitor.PingDue(now, requestsOut: InFlight > 0 || asks))
            {
                connection.Pings.Send((ulong)_monitor.BeginPing(now).TotalMicroseconds, asks, plane.Leases.Grantor?.SeriesOf(Identity));
            }

            var suspicion = Judge(now);
            Apply(suspicion);
            return suspicion;
        }
    }

    private void Apply(Suspicion suspicion)
    {
        _isSuspect = suspicion.IsSuspect;
        _isSilent = !suspicion.IsStandingAside && MeansSilence(suspicion);
        var isOutdated = _monitor is null || _awaitsFirstDial || (_isSilent && !_receivedStatus.IsOrdinary && HasVanished());
        _status = isOutdated ? ReplicaStatus.None : _receivedStatus;
    }

    /// <summary>A peer with a blocked port is silent on this link, but still sends pings on its own connection.</summary>
    private bool HasVanished() =>
        GetAbsenceFacts().IsAbsent && !(plane.Clock.Monotonic() - plane.Statuses.Find(Identity)?.ConfirmedAt < _readLease);

    private bool MeansSilence(Suspicion suspicion) =>
        suspicion.IsSuspect && (suspicion.Cause != SuspicionCause.PingUnanswered || suspicion.Phi >= plane.Options.Detection.PhiThreshold);

    /// <summary>Applies the peer's latest report. Called when one is received, and when this link is new.</summary>
    public void ApplyPeerState()
    {
        lock (_gate) // two threads may have received reports, and the older report must not be applied last
        {
            _isDraining = plane.States.NodeOf(Identity)?.State.Draining == true;
        }
    }

    public void OnReceived(TimeSpan now)
    {
        lock (_gate)
        {
            _monitor?.ReplyReceived(now);
        }
    }

    public void OnRemoved(string refusal) => plane.OnRemoved?.Invoke(refusal);

    public void OnAnswer(ulong id, in AttemptReply answer, ReplyBatch ended) => sender.Reply(id, answer, ended);

    public void OnLost(OutboundLink connection, string cause)
    {
        lock (_gate)
        {
            if (_connection != connection)
            {
                return; // it never was up
            }

            Volatile.Write(ref _connection, null);
            var now = plane.Clock.Monotonic();
            _monitor?.ConnectionLost(now);
            Apply(Judge(now));
        }

        sender.OnConnectionLost(this, connection.Taken, cause);
        Lost?.Invoke(cause);
    }

    /// <summary>Called when the peer has left the cluster, or has restarted as another incarnation.</summary>
    /// <remarks>
    /// A peer that has drained sends its remaining replies and then closes the connection itself: a reply may be in transit when
    /// this node learns that the peer has left.
    /// </remarks>
    public void Dispose()
    {
        OutboundLink? connection;
        lock (_gate)
        {
            _disposed = true;
            _awaitsFirstDial = false;
            connection = _connection;
            if (connection is not null && _isDraining && InFlight > 0)
            {
                _lastReplies ??= plane.Clock.CreateTimer(
                    _ => connection.Close(NoMember), null, plane.Options.Requests.MaxDeadline, Timeout.InfiniteTimeSpan);
                return;
            }
        }

        connection?.Close(NoMember);
    }
}
