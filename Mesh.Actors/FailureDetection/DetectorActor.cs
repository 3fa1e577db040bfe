using Akka.Actor;
using Akka.Event;
using Mesh.Configuration;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.FailureDetection;

/// <summary>
/// Checks every peer with an active link on each tick: sends the pings that are due, publishes each change of suspicion on the
/// event stream, and reroutes requests that wait for a suspect. <see cref="PeerMonitor"/> makes the decisions.
/// </summary>
/// <remarks>Ticks are rarer while this node has no requests and no ping is unanswered.</remarks>
[System.Diagnostics.CodeAnalysis.SuppressMessage("Reliability", "CA1001", Justification = "An actor ends in PostStop.")]
internal sealed class DetectorActor : ReceiveActor
{
    private static readonly TimeSpan IdleTick = TimeSpan.FromMilliseconds(200); // less than what counts as a pause of this node

    private readonly NodeContext _node;
    private readonly DetectionOptions _options;
    private readonly StateGossip _states;
    private readonly Func<IReadOnlyCollection<IMonitoredPeer>> _peers;
    private readonly Action<ICandidate> _reroute;
    private readonly Dictionary<string, SuspicionState> _published = [];
    private readonly SuspicionLogger _reporter;
    private readonly LocalHealth _localHealth;
    private readonly StarvationProbe _starvation;
    private PacedTimer? _timer;
    private volatile bool _hasSuspects;
    private TimeSpan? _starvedAt; // the last time; null once the log has reported that this node is healthy again

    /// <param name="node">Provides the clock and the log.</param>
    /// <param name="options">The interval of the checks, and the settings of this node's own health.</param>
    /// <param name="states">Publishes this node's health to its peers.</param>
    /// <param name="starvation">Measures the delays of this node.</param>
    /// <param name="peers">Returns the peers to check. Thread-safe.</param>
    /// <param name="reroute">Sends the requests that wait for a suspect elsewhere.</param>
    public DetectorActor(
        NodeContext node,
        DetectionOptions options,
        StateGossip states,
        StarvationProbe starvation,
        Func<IReadOnlyCollection<IMonitoredPeer>> peers,
        Action<ICandidate> reroute)
    {
        (_node, _options, _states, _starvation, _peers, _reroute) = (node, options, states, starvation, peers, reroute);
        _reporter = new SuspicionLogger(node.ThrottledLog);
        _localHealth = new LocalHealth(options);

        Receive<Tick>(tick =>
        {
            var now = node.Clock.Monotonic();
            CheckLocalHealth(now, tick.DueAt);
            var hasSuspects = false;
            foreach (var peer in _peers())
            {
                hasSuspects |= Check(peer, now);
            }

            _hasSuspects = hasSuspects;
        });
    }

    /// <summary>Returns whether ticks stay rare without requests, although pings are unanswered.</summary>
    public Func<bool> IsOverloaded { get; init; } = static () => false;

    protected override void PreStart()
    {
        var self = Self;
        _starvation.Start();
        _timer = new PacedTimer(_node.Clock, _node.Busy, _options.Tick, _options.Tick > IdleTick ? _options.Tick : IdleTick, dueAt =>
        {
            var isAlert = _hasSuspects || _peers().Any(peer => peer.AwaitsPong); // most have answered the last tick's pings by now
            self.Tell(new Tick(dueAt), ActorRefs.NoSender);
            return isAlert && !IsOverloaded();
        });
    }

    protected override void PostStop() => _timer?.Dispose();

    private void CheckLocalHealth(TimeSpan now, TimeSpan dueAt)
    {
        var starvation = _starvation.Measure(now, dueAt);
        _localHealth.Update(now, starvation.Worst);
        _node.LastingDoubt = (int)_localHealth.LastingFactor;
        LogStarvation(starvation, now);
        var (published, level) = (_states.Own.Doubt, _localHealth.Level);
        if (level != published)
        {
            PublishDoubt(published, level);
            Context.System.EventStream.Publish(new LocalHealthChanged(level, starvation.Worst));
        }
    }

    /// <summary>Tells the peers at once only when starvation begins or ends. Each step in between would cost a message to every peer.</summary>
    private void PublishDoubt(int before, int level)
    {
        if (before == 1 || level == 1)
        {
            _states.Publish(state => state with { Doubt = level });
        }
        else
        {
            _states.SetDoubt(level);
        }
    }

    /// <summary>Logs the start of a period of starvation and its end; a short recovery doesn't end it.</summary>
    private void LogStarvation(Starvation starvation, TimeSpan now)
    {
        if (_localHealth.Level > 1)
        {
            if (_starvedAt is null)
            {
                _node.Log.NodeStarved(starvation.ToString());
            }

            _starvedAt = now;
        }
        else if (now - _starvedAt >= ThrottledLog.Pause)
        {
            _starvedAt = null;
            _node.Log.NodeNotStarved();
        }
    }

    /// <summary>Checks a peer; returns whether it is suspect.</summary>
    private bool Check(IMonitoredPeer peer, TimeSpan now)
    {
        var suspicion = peer.Check(now, _localHealth.Factor);
        if (suspicion.IsSuspect && peer.InFlight > 0)
        {
            _reroute(peer);
        }

        if (suspicion.Cause == SuspicionCause.NeverConnected || suspicion.State == SuspicionState.Unlinked)
        {
            return suspicion.IsSuspect;
        }

        if (_published.GetValueOrDefault(peer.Name) != suspicion.State)
        {
            _published[peer.Name] = suspicion.State;
            Context.System.EventStream.Publish(new SuspicionChanged(peer.Name, suspicion));
        }

        if (!peer.IsLeaving || suspicion.Cause != SuspicionCause.ConnectionLost)
        {
            _reporter.Report(peer.Name, suspicion);
        }

        return suspicion.IsSuspect;
    }

    private sealed record Tick(TimeSpan DueAt) : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}

/// <summary>The event that a node publishes on the Akka.NET event stream when its assessment of a peer's health changes.</summary>
/// <param name="Node">The peer's name.</param>
/// <param name="Suspicion">The new assessment.</param>
internal sealed record SuspicionChanged(string Node, Suspicion Suspicion);
