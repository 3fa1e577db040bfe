using Mesh.Configuration;
using Mesh.FailureDetection;
using Mesh.Primitives;

namespace Mesh.Upstreams;

/// <summary>
/// An instance as this node's routes see it: its requests in flight, and whether it is suspect. Kept when the upstream's settings
/// change. Thread-safe.
/// </summary>
internal sealed class InstanceCandidate : ICandidate, IDisposable
{
    private readonly Lock _gate = new();
    private readonly TimeProvider _clock;
    private readonly InstanceMonitor _monitor;
    private CancellationTokenSource _suspect = new(); // cancelled when the instance becomes suspect, replaced when it is healthy again
    private long _answeredAt; // in ticks of the clock; 0 once the monitor has it
    private int _inFlight;
    private int _responding; // those in flight whose response has begun
    private bool _isDoubted; // by a majority of its probers
    private volatile bool _isSuspect;
    private volatile bool _isWeaklySuspect;

    public InstanceCandidate(UpstreamInstance instance, HealthCheck check, DetectionOptions detection, TimeProvider clock)
    {
        (Instance, _clock) = (instance, clock);
        _monitor = new InstanceMonitor(check, detection);
    }

    /// <summary>The instance as first defined; its weight and zone may have changed since.</summary>
    public UpstreamInstance Instance { get; }

    public string Name => Instance.Id;

    public bool IsSuspect => _isSuspect;

    /// <summary>Always false: instances are interchangeable, so silence is no stronger reason to avoid one.</summary>
    public bool IsSilent => false;

    /// <summary>Only an unanswered probe may be this node's own fault, and only while no majority of the probers agrees.</summary>
    public bool IsWeaklySuspect => _isWeaklySuspect;

    public int InFlight => Volatile.Read(ref _inFlight);

    public Suspicion Suspicion
    {
        get
        {
            lock (_gate)
            {
                return SuspicionAt(_clock.Monotonic());
            }
        }
    }

    /// <summary>Whether nothing is known of its health yet.</summary>
    public bool IsUntried
    {
        get
        {
            lock (_gate)
            {
                return !_monitor.IsKnown && !_isDoubted;
            }
        }
    }

    /// <summary>What this node's last probe found; null before the first.</summary>
    public string? LastFound
    {
        get
        {
            lock (_gate)
            {
                return _monitor.LastFound;
            }
        }
    }

    /// <summary>The smoothed round-trip time of this node's probes; null before the first.</summary>
    public TimeSpan? RoundTrip
    {
        get
        {
            lock (_gate)
            {
                return _monitor.RoundTrip;
            }
        }
    }

    /// <summary>Cancelled when the instance becomes suspect; already cancelled while it is.</summary>
    public CancellationToken UntilSuspect => Volatile.Read(ref _suspect).Token;

    /// <summary>Takes a slot for a request; false when the limit is reached.</summary>
    public bool TryEnter(int limit)
    {
        if (Interlocked.Increment(ref _inFlight) <= limit)
        {
            return true;
        }

        Interlocked.Decrement(ref _inFlight);
        return false;
    }

    /// <summary>Releases the slot of a request that has ended.</summary>
    /// <param name="hasResponse">Whether <see cref="ResponseBegan"/> was called for it.</param>
    public void Leave(bool hasResponse)
    {
        Interlocked.Decrement(ref _inFlight);
        if (hasResponse)
        {
            Interlocked.Decrement(ref _responding);
        }
    }

    /// <summary>Records that a request is answered and keeps its slot: a download or a WebSocket may be silent for long.</summary>
    public void ResponseBegan()
    {
        Interlocked.Increment(ref _responding);
        RequestAnswered();
    }

    /// <summary>
    /// Records that the instance answered a request. Takes no lock: <see cref="Evaluate"/> passes it on to the monitor.
    /// </summary>
    public void RequestAnswered() => Volatile.Write(ref _answeredAt, _clock.Monotonic().Ticks);

    /// <summary>Records that the instance accepted no connection.</summary>
    public void ConnectionRefused()
    {
        lock (_gate)
        {
            var now = _clock.Monotonic();
            _monitor.ConnectionRefused(now);
            Publish(now);
        }
    }

    /// <summary>Whether this node is among those that probe the instance regularly.</summary>
    public bool IsProber
    {
        get
        {
            lock (_gate)
            {
                return _monitor.IsProber;
            }
        }

        set
        {
            lock (_gate)
            {
                _monitor.IsProber = value;
                Publish(_clock.Monotonic()); // an instance to be probed is not trusted before its first probe
            }
        }
    }

    /// <summary>Evaluates the instance; called at a steady pace.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="doubt">This node's local health factor; 1 is healthy.</param>
    /// <param name="isDoubted">Whether a majority of its probers finds it suspect.</param>
    /// <returns>The result. A probe that is due must be sent: no other becomes due until it has ended.</returns>
    public InstanceEvaluation Evaluate(TimeSpan now, double doubt, bool isDoubted)
    {
        lock (_gate)
        {
            if (Interlocked.Exchange(ref _answeredAt, 0) is not 0 and var answered)
            {
                _monitor.RequestAnswered(new TimeSpan(answered));
            }

            _monitor.Doubt = doubt;
            _isDoubted = isDoubted;
            var own = OwnSuspicionAt(now);
            Publish(own);
            var isProbeDue = _monitor.ProbeDue(now, requestsOut: InFlight > Volatile.Read(ref _responding));
            if (isProbeDue)
            {
                _monitor.ProbeTaken();
            }

            return new(isProbeDue, own.IsSuspect && _monitor is { IsProber: true, IsKnown: true });
        }
    }

    /// <inheritdoc cref="InstanceMonitor.ExcuseSilence"/>
    public void ExcuseSilence()
    {
        lock (_gate)
        {
            _monitor.ExcuseSilence();
        }
    }

    /// <summary>Records that the due probe is sent.</summary>
    /// <param name="chance">A random number from 0 up to 1, which spreads the probes of different nodes.</param>
    public void ProbeSent(double chance)
    {
        lock (_gate)
        {
            _monitor.ProbeSent(_clock.Monotonic(), chance);
        }
    }

    /// <summary>Records the result of a probe.</summary>
    public void ProbeEnded(in ProbeResult result)
    {
        lock (_gate)
        {
            var now = _clock.Monotonic();
            _monitor.ProbeEnded(now, result);
            Publish(now);
        }
    }

    public void Dispose() => _suspect.Dispose();

    private Suspicion SuspicionAt(TimeSpan now)
    {
        var own = OwnSuspicionAt(now);
        return _isDoubted && !own.IsSuspect ? new(SuspicionState.Suspect, own.Phi, SuspicionCause.Unreachable) : own;
    }

    private Suspicion OwnSuspicionAt(TimeSpan now) => _monitor.IsKnown || _monitor.IsProber ? _monitor.Judge(now) : default;

    private void Publish(TimeSpan now) => Publish(OwnSuspicionAt(now));

    private void Publish(Suspicion own)
    {
        var isSuspect = own.IsSuspect || _isDoubted;
        _isWeaklySuspect = !_isDoubted && own is { IsSuspect: true, Cause: SuspicionCause.PingUnanswered };
        if (isSuspect == _isSuspect)
        {
            return;
        }

        _isSuspect = isSuspect;
        if (isSuspect)
        {
            _ = _suspect.CancelAsync(); // callbacks run elsewhere, not under this lock
        }
        else
        {
            Volatile.Write(ref _suspect, new CancellationTokenSource());
        }
    }
}

/// <summary>The result of evaluating an instance.</summary>
/// <param name="IsProbeDue">Whether a probe must be sent now.</param>
/// <param name="IsSuspectByProbes">Whether this node's own probes find it suspect: its vote.</param>
internal readonly record struct InstanceEvaluation(bool IsProbeDue, bool IsSuspectByProbes);
