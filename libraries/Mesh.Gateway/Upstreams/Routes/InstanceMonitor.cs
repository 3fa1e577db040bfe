using Mesh.Configuration;
using Mesh.FailureDetection;

namespace Mesh.Upstreams;

/// <summary>
/// Judges one instance by its probes and by the results of requests: facts and times go in, a suspicion comes out. Unlike
/// <see cref="PeerMonitor"/>, which it builds on, it also counts bad answers: a server may answer quickly that it is unhealthy.
/// Not thread-safe; owns no timer and no socket.
/// </summary>
internal sealed class InstanceMonitor
{
    // While requests are outstanding, a shorter silence needs no probe.
    private static readonly TimeSpan MinSilence = TimeSpan.FromMilliseconds(250);

    // Disables phi where this node does not probe regularly: silence has no meaning there.
    private static readonly TimeSpan Never = TimeSpan.FromDays(1);

    // How soon a suspect instance that answers again is probed for the next good answer.
    private static readonly TimeSpan RecoveryPace = TimeSpan.FromMilliseconds(100);

    // How often an instance that does not answer is probed while requests wait for it.
    private static readonly TimeSpan RetryPace = TimeSpan.FromSeconds(1);

    // Phi over probes that are seconds apart needs few samples, and there may be thousands of instances.
    private const int Samples = 20;

    private readonly HealthCheck _check;
    private readonly PeerMonitor _peer;
    private bool _isProber;
    private TimeSpan? _probedAt;
    private TimeSpan? _refusedAt; // the last connection, unless a request was answered since
    private bool _isProbing; // a probe was sent or is about to be, and has not ended
    private bool _isKnown; // a probe or a request has had a result
    private bool _isFailing; // enough bad answers in a row, and not enough good ones since
    private bool _lastPassed;
    private int _passed; // in a row
    private int _failed; // in a row
    private double _jitter = 1;

    public InstanceMonitor(HealthCheck check, DetectionOptions detection)
    {
        _check = check;
        _peer = new PeerMonitor(detection with
        {
            PingInterval = check.SuspectAfter, // twice this is the timeout of the first answer
            BusyPingInterval = RecoveryPace,
            MinPingTimeout = check.SuspectAfter,
            Tick = EvaluationInterval,
            MinDeviation = check.Interval / 4,
            MaxSamples = Samples,
            GoodAnswers = check.HealthyAfter,
        })
        {
            IdlePace = Never,
        };
    }

    /// <summary>How often <see cref="Judge"/> should be called.</summary>
    public static TimeSpan EvaluationInterval { get; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Whether this node probes the instance regularly, so that its silence can be judged.</summary>
    public bool IsProber
    {
        get => _isProber;
        set
        {
            _isProber = value;
            if (!value) // otherwise the first answered probe sets the pace
            {
                _peer.IdlePace = Never;
            }
        }
    }

    /// <summary>What the last probe found, in words; null before the first.</summary>
    public string? LastFound { get; private set; }

    /// <summary>The smoothed round-trip time of its probes; null before the first.</summary>
    public TimeSpan? RoundTrip => _peer.SmoothedRoundTrip;

    /// <summary>This node's local health factor; see <see cref="PeerMonitor.Doubt"/>.</summary>
    public double Doubt
    {
        set => _peer.Doubt = value;
    }

    /// <summary>Whether a probe should be sent now.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="requestsOut">Whether requests to the instance are unanswered.</param>
    public bool ProbeDue(TimeSpan now, bool requestsOut)
    {
        if (_isProbing || !_check.Enabled)
        {
            return false;
        }

        if (_probedAt is not { } probedAt)
        {
            return IsProber || (requestsOut && IsSilent(now));
        }

        var since = now - probedAt;
        var isSuspect = _isKnown && Judge(now).IsSuspect;
        return (isSuspect && _lastPassed && since >= RecoveryPace)
            || (isSuspect && requestsOut && since >= RetryPace)
            || (requestsOut && since >= MinSilence && IsSilent(now))
            || ((IsProber || isSuspect) && since >= _check.Interval * _jitter);
    }

    /// <summary>Records that the due probe will be sent: no other is due until it has ended.</summary>
    public void ProbeTaken() => _isProbing = true;

    /// <summary>
    /// Makes silence no cause for suspicion until a probe is answered. For a probe that must queue: this node causes that silence.
    /// </summary>
    public void ExcuseSilence() => _peer.IdlePace = Never;

    /// <summary>Records that a probe is sent.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="chance">A random number from 0 up to 1, which spreads the probes of different nodes.</param>
    public void ProbeSent(TimeSpan now, double chance)
    {
        (_probedAt, _isProbing) = (now, true);
        _jitter = 0.9 + (0.2 * chance);
        _peer.PingSent(now);
    }

    /// <summary>Records the result of a probe.</summary>
    public void ProbeEnded(TimeSpan now, in ProbeResult result)
    {
        (_isProbing, LastFound) = (false, result.Found);
        _lastPassed = result.End == ProbeOutcome.Passed;
        (_passed, _failed) = _lastPassed ? (_passed + 1, 0) : (0, _failed + 1);
        if (result.End is ProbeOutcome.Passed or ProbeOutcome.Failed)
        {
            Answered(now);
            _peer.PongReceived(now, result.Took);
            _peer.IdlePace = IsProber ? _check.Interval : Never;
        }
        else
        {
            NotAnswered(now, result.End);
        }

        // An instance that has never been healthy fails with its first bad answer.
        _isFailing = _lastPassed ? _isFailing && _passed < _check.HealthyAfter
            : _isFailing || _failed >= _check.UnhealthyAfter || !_isKnown;
        _isKnown = true;
    }

    /// <summary>Records that a request was answered: a sign of life, whatever the answer.</summary>
    public void RequestAnswered(TimeSpan now)
    {
        Answered(now);
        _peer.ReplyReceived(now);
        _refusedAt = _refusedAt > now ? _refusedAt : null;
        _isKnown = true;
    }

    /// <summary>Records that a request could not be sent, because the instance accepted no connection.</summary>
    public void ConnectionRefused(TimeSpan now)
    {
        NotAnswered(now, ProbeOutcome.ConnectionFailed);
        (_lastPassed, _refusedAt) = (false, now);
        _isKnown = true;
    }

    /// <summary>The suspicion at this moment.</summary>
    public Suspicion Judge(TimeSpan now)
    {
        if (!_check.Enabled) // no probe would end a suspicion, and routes send no requests to a suspect: so it ends by itself
        {
            return now - _refusedAt < _check.Interval ? new(SuspicionState.Suspect, 0, SuspicionCause.ConnectionLost) : default;
        }

        var opinion = _peer.Judge(now);
        return _isFailing && !opinion.IsSuspect ? new(SuspicionState.Suspect, opinion.Phi, SuspicionCause.CheckFailed) : opinion;
    }

    /// <summary>Whether a probe or a request has had a result, which <see cref="Judge"/> can rest on.</summary>
    public bool IsKnown => _isKnown;

    private void Answered(TimeSpan now)
    {
        if (!_peer.IsConnected)
        {
            _peer.Connected(now);
            if (_isProbing)
            {
                _peer.PingSent(now);
            }
        }
    }

    private void NotAnswered(TimeSpan now, ProbeOutcome end)
    {
        if (end == ProbeOutcome.ConnectionFailed && _peer.IsConnected)
        {
            _peer.ConnectionLost(now);
        }
        else if (!_peer.IsConnected)
        {
            _peer.NotReached(now);
        }
    }

    private bool IsSilent(TimeSpan now) => _peer.HeardAt is not { } heard || now - heard >= MinSilence;
}

/// <summary>How a probe ended.</summary>
internal enum ProbeOutcome
{
    /// <summary>A good answer.</summary>
    Passed,

    /// <summary>A bad answer.</summary>
    Failed,

    /// <summary>No connection, or it was lost.</summary>
    ConnectionFailed,

    /// <summary>No answer in time.</summary>
    TimedOut,
}

/// <summary>The result of a probe.</summary>
/// <param name="End">How it ended.</param>
/// <param name="Took">How long it took.</param>
/// <param name="Found">The result in words.</param>
internal readonly record struct ProbeResult(ProbeOutcome End, TimeSpan Took, string Found);
