using System.ComponentModel;
using Mesh.Configuration;

namespace Mesh.FailureDetection;

/// <summary>
/// Judges the health of one peer by its link: events and times go in, a suspicion comes out. Has no timer and no socket.
/// </summary>
/// <remarks>
/// <para>
/// A peer becomes suspect when its connection is lost, when a ping is unanswered and nothing has arrived for the
/// <see cref="PingTimeout"/>, or when phi over all its messages reaches the threshold. It is healthy again after
/// <see cref="DetectionOptions.GoodAnswers"/> pongs in a row, each within the ping timeout and on the same connection: a single
/// one proves little on a flapping link. The first connection has no history of failures, so the answer to its hello is enough.
/// </para>
/// <para>
/// Times are readings of one monotonic clock; a time before the last one counts as the last. Not thread-safe: one owner calls it,
/// about every <see cref="DetectionOptions.Tick"/> and on every event of the link.
/// </para>
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class PeerMonitor
{
    private readonly DetectionOptions _options;
    private readonly PhiAccrual _phi;
    private readonly PingRound _pings;
    private readonly ObserverPause _pause;

    // None exactly while the peer is healthy.
    private SuspicionCause _cause = SuspicionCause.NeverConnected;
    // 0 ≤ _goodAnswers < GoodAnswers; above 0 only while suspect and connected.
    private int _goodAnswers;

    /// <summary>Creates a monitor for a peer that has never been connected, which makes it suspect.</summary>
    /// <exception cref="ArgumentException">An option is out of range for phi; the message lists all such options.</exception>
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

    /// <summary>Whether the link is up.</summary>
    public bool IsConnected { get; private set; }

    /// <summary>When the peer last sent anything; null before the first message. Kept across connections.</summary>
    public TimeSpan? HeardAt { get; private set; }

    /// <summary>Smoothed round trip of pings (RFC 6298); null before the first pong. Kept across connections.</summary>
    public TimeSpan? SmoothedRoundTrip => _pings.SmoothedRoundTrip;

    /// <summary>
    /// How long the peer may be silent after a ping: the larger of <see cref="DetectionOptions.MinPingTimeout"/> and
    /// <see cref="DetectionOptions.RoundTripFactor"/> × the smoothed round trip. Before the first pong it is at least two ping
    /// intervals, so that a distant peer doesn't become suspect for its latency.
    /// </summary>
    public TimeSpan PingTimeout => _pings.Timeout;

    /// <summary>
    /// How much this node doubts its own judgement, from <see cref="LocalHealth"/>; 1 is not at all. As in Lifeguard, a node
    /// doubts itself before others: the ping timeout is multiplied by this factor, and phi ignores as much additional silence.
    /// </summary>
    public double Doubt
    {
        get => _pings.Doubt;
        set => _pings.Doubt = Math.Max(1, value);
    }

    /// <summary>
    /// Time between pings while no requests are in flight; at least <see cref="DetectionOptions.PingInterval"/>.
    /// </summary>
    public TimeSpan IdlePace
    {
        get => _pings.IdlePace;
        set => _pings.IdlePace = value;
    }

    /// <summary>Whether the latest ping is unanswered.</summary>
    internal bool AwaitsPong => _pings.IsUnanswered;

    private bool IsSuspect => _cause != SuspicionCause.None;

    /// <summary>Called when the link is up and its hello was answered.</summary>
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

    /// <summary>Called when the link is down. A peer that was never connected keeps that as its cause.</summary>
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

    /// <summary>Called when the first connection fails or times out.</summary>
    public void NotReached(TimeSpan now)
    {
        Observe(now);
        if (_cause == SuspicionCause.NeverConnected)
        {
            _cause = SuspicionCause.ConnectionLost;
        }
    }

    /// <summary>Called when a ping is sent. Ignored without a connection.</summary>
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

    /// <summary>Called when a pong arrives. Ignored without a connection: it belongs to a closed one.</summary>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="roundTrip">Time since its ping was sent; a negative one counts as zero.</param>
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
    /// Called when anything but a pong arrives: it proves that the peer is alive, but measures no round trip. Ignored without a
    /// connection.
    /// </summary>
    public void ReplyReceived(TimeSpan now)
    {
        now = Observe(now);
        if (IsConnected)
        {
            RecordMessage(now);
        }
    }

    /// <summary>Returns the current suspicion; the same again for the same time, if nothing happened in between.</summary>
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

    /// <summary>Phi at the given time, for display; changes nothing.</summary>
    public double PhiAt(TimeSpan now) => _phi.PhiAt(now - _pings.Forgiven);

    /// <summary>Whether a ping is due: one at a time, at the busy interval while requests are in flight.</summary>
    /// <remarks>A suspect is also pinged at the busy interval, so that its recovery is noticed soon.</remarks>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="requestsOut">Whether requests to the peer are unanswered.</param>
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
