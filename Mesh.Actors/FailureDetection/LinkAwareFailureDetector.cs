using System.Runtime.CompilerServices;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote;

namespace Mesh.FailureDetection;

/// <summary>
/// The cluster's failure detector: Akka's phi accrual over its own heartbeats, combined with the state of Mesh's links. A member
/// is unreachable when both are silent, or when remoting alone has been silent for three acceptable pauses.
/// </summary>
/// <remarks>
/// <para>
/// Akka's heartbeats share one connection with gossip. TCP delays everything behind a lost packet, for seconds when it is lost
/// repeatedly; the two connections of a link are seldom delayed at the same time. Links vouch for a member for three acceptable
/// pauses at most: after that, remoting itself is broken, and the cluster has to know. That limit does not apply while this
/// node's thread pool is starved, because its own heartbeats are then late. It does not apply
/// to a member that reports a starved pool either.
/// </para>
/// <para>
/// A member that answers, but refuses this node's certificate or has its own refused, is reachable for others. If it were
/// reported as unreachable, the split brain resolver would remove both sides. So it counts as reachable for as long as the node
/// at fault needs to leave.
/// </para>
/// <para>
/// Created by Akka, one for each member that this node monitors. Thread-safe. The test kit derives from it, to give it another clock.
/// </para>
/// </remarks>
internal class LinkAwareFailureDetector : PhiAccrualFailureDetector
{
    private const int PausesVouchedFor = 3;

    // Akka creates detectors by the type name in its configuration; the event stream is the only argument that identifies the
    // node.
    private static readonly ConditionalWeakTable<EventStream, ILinkEvidence> Evidence = [];

    private readonly EventStream _events;
    private readonly TimeSpan _acceptablePause;
    private readonly Clock _clock; // milliseconds
    private long _lastHeartbeat;
    private volatile bool _wasUnavailable;

    /// <summary>Creates a detector; called by Akka.</summary>
    /// <param name="config"><c>akka.cluster.failure-detector</c>.</param>
    /// <param name="events">The event stream of the actor system that it works for.</param>
    public LinkAwareFailureDetector(Config config, EventStream events)
        : base(config, events)
    {
        _events = events;
        _acceptablePause = config.GetTimeSpan("acceptable-heartbeat-pause");
        _clock = DefaultClock;
    }

    /// <summary>Creates a detector with Akka's defaults and another clock.</summary>
    internal LinkAwareFailureDetector(TimeSpan acceptablePause, EventStream events, Clock clock)
        : base(8, 1_000, TimeSpan.FromMilliseconds(100), acceptablePause, TimeSpan.FromSeconds(1), clock)
    {
        _events = events;
        _acceptablePause = acceptablePause;
        _clock = clock;
    }

    public override bool IsAvailable
    {
        get
        {
            // Doubt only delays a report. If doubt could take a report back, the member would flap with this node's load.
            var isAvailable = base.IsAvailable || IsVouchedFor || (!_wasUnavailable && (IsInDoubt || IsStarting));
            _wasUnavailable = !isAvailable;
            return isAvailable;
        }
    }

    /// <summary>A starved replica sends and reads heartbeats late, so it waits longer for a member that shows other signs of life.</summary>
    private bool IsInDoubt =>
        Evidence.TryGetValue(_events, out var evidence)
        && evidence.Doubt is > 1 and var doubt
        && SinceHeartbeat <= _acceptablePause * doubt
        && Address is { } address
        && (evidence.GetSilence(address) <= _acceptablePause || evidence.WritesItsRow(address));

    private bool IsStarting =>
        Address is { } address && Evidence.TryGetValue(_events, out var evidence) && evidence.IsStarting(address, _acceptablePause);

    private bool IsVouchedFor =>
        Address is { } address
        && Evidence.TryGetValue(_events, out var evidence)
        && (evidence.IsInDispute(address)
            || ((HasRecentHeartbeat || evidence.IsStarved || evidence.IsKeptWhileStarved(address))
                && evidence.GetSilence(address) <= _acceptablePause));

    private bool HasRecentHeartbeat => SinceHeartbeat <= _acceptablePause * PausesVouchedFor;

    private TimeSpan SinceHeartbeat => TimeSpan.FromMilliseconds(_clock() - Volatile.Read(ref _lastHeartbeat));

    /// <summary>Makes the detectors of an actor system take its links into account.</summary>
    /// <param name="events">The event stream of the actor system.</param>
    /// <param name="evidence">What the node of that actor system knows.</param>
    public static void UseLinks(EventStream events, ILinkEvidence evidence) => Evidence.AddOrUpdate(events, evidence);

    public override void HeartBeat()
    {
        Volatile.Write(ref _lastHeartbeat, _clock());
        base.HeartBeat();
    }
}
