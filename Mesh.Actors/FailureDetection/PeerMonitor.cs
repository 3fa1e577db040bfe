using Mesh.Configuration;

namespace Mesh.FailureDetection;

/// <summary>Assesses the health of one peer from the events on its connection. This class has no timer and does no I/O.</summary>
/// <remarks>
/// <para>
/// A peer becomes suspect in three cases: its connection is lost, a ping is unanswered and no message has arrived for the
/// <see cref="PingTimeout"/>, or phi reaches the threshold. The peer becomes healthy again after <see cref="DetectionOptions.GoodAnswers"/>
/// consecutive pongs (ping responses). Each pong must arrive within the ping timeout and on the same connection, because a single pong
/// proves little on an unstable connection. On the first connection, a completed handshake is enough.
/// </para>
/// <para>
/// All times must come from one monotonic clock. A time that is earlier than the previous time is treated as the previous time. This class
/// is not thread-safe. Call it about once per <see cref="DetectionOptions.Tick"/>, and for every event on the connection.
/// </para>
/// </remarks>
internal sealed class PeerMonitor
{
    private readonly DetectionOptions _options;
    private readonly PhiAccrual _phi;
    private readonly PingRound _pings;
    private readonly ObserverPause _pause;

    // None exactly while the peer is healthy.
    private SuspicionCause _cause = SuspicionCause.NeverConnected;
    // 0 ≤ _goodAnswers < GoodAnswers; above 0 only while suspect and connected.
    private int _goodAnswers;

    /// <summary>Creates a monitor for a peer that has never been connected. The peer is initially suspect.</summary>
    /// <exception cref="ArgumentException">One or more phi options are out of range. The message lists each invalid option.</exception>
    public PeerMonitor(DetectionOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        _options = options;
        _pings = new PingRound(options);
        _pause = new ObserverPause(options);
        _phi = new PhiAccrual(new PhiAccrualOptions(
            options.PhiThreshold,
            options.MaxSamples,
            options.MinDeviation,
            AcceptablePause: TimeSpan.Zero, // an accepted pause would delay the suspicion that routes depend on
            FirstInterval: options.PingInterval,
            Pace: options.PingInterval));
    }

    /// <summary>Whether the connection to the peer is open.</summary>
    public bool IsConnected { get; private set; }

    /// <summary>The time of the peer's last message, or null before the first message. A reconnect does not reset the value.</summary>
    public TimeSpan? HeardAt { get; private set; }

    /// <summary>
    /// The smoothed round-trip time of pings (RFC 6298), or null before the first pong. A reconnect does not reset the value.
    /// </summary>
    public TimeSpan? SmoothedRoundTrip => _pings.SmoothedRoundTrip;

    /// <summary>
    /// How long the peer can be silent after a ping. The timeout is the larger of <see cref="DetectionOptions.MinPingTimeout"/> and
    /// <see cref="DetectionOptions.RoundTripFactor"/> × the smoothed round-trip time. Before the first pong, the timeout is at least two
    /// ping intervals, so that high latency alone does not make a peer suspect.
    /// </summary>
    public TimeSpan PingTimeout => _pings.Timeout;

    /// <summary>
    /// The factor by which this node extends the ping timeout while the node itself is starved of processor time, as in the Lifeguard
    /// protocol. Phi ignores the same additional silence. A value of 1 means no extension.
    /// </summary>
    public double Doubt
    {
        get => _pings.Doubt;
        set => _pings.Doubt = Math.Max(1, value);
    }

    /// <summary>
    /// The time between pings while no requests are in flight. The minimum is <see cref="DetectionOptions.PingInterval"/>.
    /// </summary>
    public TimeSpan IdlePace
    {
        get => _pings.IdlePace;
        set => _pings.IdlePace = value;
    }

    /// <summary>Whether the latest ping is unanswered.</summary>
    internal bool AwaitsPong => _pings.IsUnanswered;

    private bool IsSuspect => _cause != SuspicionCause.None;

    /// <summary>Records that the connection is open and its handshake has completed.</summary>
    public void Connected(TimeSpan now)
    {
        now = Observe(now);
        IsConnected = true;
        _goodAnswers = 0;
        _pings.Reset();
        _phi.Reset(); // the intervals of the old connection end with a silence that isn't the new one's
        RecordMessage(now);
        if (_cause == SuspicionCause.NeverConnected)
        {
            _cause = SuspicionCause.None;
        }
    }

    /// <summary>
    /// Records that the connection was lost. A peer that was never connected keeps the cause <see cref="SuspicionCause.NeverConnected"/>.
    /// </summary>
    public void ConnectionLost(TimeSpan now)
    {
        Observe(now);
        IsConnected = false;
        _goodAnswers = 0;
        _pings.Reset();
        if (_cause != SuspicionCause.NeverConnected)
        {
            _cause = SuspicionCause.ConnectionLost;
        }
    }

    /// <summary>Records that the first connection attempt failed or timed out.</summary>
    public void NotReached(TimeSpan now)
    {
        Observe(now);
        if (_cause == SuspicionCause.NeverConnected)
        {
            _cause = SuspicionCause.ConnectionLost;
        }
    }

    /// <summary>Records that a ping was sent. The call is ignored if there is no connection.</summary>
    public void PingSent(TimeSpan now) => BeginPing(now);

    /// <inheritdoc cref="PingSent"/>
    /// <returns>
    /// The timestamp to send with it. It is later than <paramref name="now"/> if a message of the peer has arrived meanwhile: otherwise its
    /// pong would look like the answer to an earlier ping.
    /// </returns>
    internal TimeSpan BeginPing(TimeSpan now)
    {
        now = Observe(now);
        if (IsConnected)
        {
            _pings.Sent(now);
        }

        return now;
    }

    /// <summary>
    /// Records that a pong arrived. The call is ignored if there is no connection, because the pong belongs to a closed connection.
    /// </summary>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="roundTrip">The time since the ping was sent. A negative value is treated as zero.</param>
    public void PongReceived(TimeSpan now, TimeSpan roundTrip)
    {
        now = Observe(now);
        if (!IsConnected)
        {
            return;
        }

        var inTime = _pings.Answered(now, roundTrip > TimeSpan.Zero ? roundTrip : TimeSpan.Zero, _pause.EndedAt);
        RecordMessage(now);
        _goodAnswers = inTime && IsSuspect ? _goodAnswers + 1 : 0;
        if (_goodAnswers >= _options.GoodAnswers)
        {
            (_cause, _goodAnswers) = (SuspicionCause.None, 0);
        }
    }

    /// <summary>
    /// Records that a message other than a pong arrived. The message proves that the peer is alive, but does not measure a round trip. The
    /// call is ignored if there is no connection.
    /// </summary>
    public void ReplyReceived(TimeSpan now)
    {
        now = Observe(now);
        if (IsConnected)
        {
            RecordMessage(now);
        }
    }

    /// <summary>
    /// Returns the current assessment of the peer. Calls with the same time return the same result unless an event was recorded in between.
    /// </summary>
    public Suspicion Judge(TimeSpan now)
    {
        now = Observe(now);
        var phi = PhiAt(now);
        if (IsConnected)
        {
            if (_pings.IsOverdue(now))
            {
                BecomeSuspect(SuspicionCause.PingUnanswered);
            }
            else if (phi >= _options.PhiThreshold)
            {
                BecomeSuspect(SuspicionCause.PhiAboveThreshold);
            }
        }

        return new Suspicion(IsSuspect ? SuspicionState.Suspect : SuspicionState.Healthy, phi, _cause);
    }

    /// <summary>Returns phi at the given time, for display. This method does not change the monitor's state.</summary>
    public double PhiAt(TimeSpan now) => _phi.PhiAt(now - _pings.Forgiven);

    /// <summary>
    /// Returns whether a ping should be sent. Only one ping is outstanding at a time. The busy interval applies while requests are in
    /// flight.
    /// </summary>
    /// <remarks>A suspect peer is also pinged at the busy interval, so that its recovery is detected quickly.</remarks>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="requestsOut">Whether requests to the peer are in flight.</param>
    public bool PingDue(TimeSpan now, bool requestsOut)
    {
        now = Observe(now);
        return IsConnected && _pings.IsDue(now, busy: requestsOut || IsSuspect);
    }

    // Every input passes through here first, so that no judgement rests on a pause of this node itself.
    private TimeSpan Observe(TimeSpan now)
    {
        if (_pause.EndsAt(now))
        {
            _pings.RestartWait(_pause.Now);
            _phi.Excuse(_pause.Now);
        }

        return _pause.Now;
    }

    private void RecordMessage(TimeSpan now)
    {
        HeardAt = now;
        _phi.Heard(now);
        _pings.RestartWait(now);
        _pause.PeerHeard();
    }

    private void BecomeSuspect(SuspicionCause cause)
    {
        _goodAnswers = 0;
        if (!IsSuspect)
        {
            _cause = cause;
        }
    }
}
