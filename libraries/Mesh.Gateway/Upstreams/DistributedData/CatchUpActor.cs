using Akka.Actor;
using Akka.Cluster;
using Akka.DistributedData;
using Akka.Event;
using Mesh.Membership;

namespace Mesh.Upstreams;

/// <summary>
/// Reads once what the other nodes know of upstreams, so that a new node forwards like them from its first request on; gossip
/// would bring only a few buckets a second. The entries reach everything subscribed to the replicator. Sends its parent
/// <see cref="Done"/>, and stops.
/// </summary>
/// <remarks>Reading from one other node is enough: what that node lacks, because it is new itself, arrives by gossip.</remarks>
internal sealed class CatchUpActor : ReceiveActor, IWithTimers
{
    private const int MaxConcurrentReads = 32;

    private static readonly ReadFrom FromOneOther = new(2, TimeSpan.FromSeconds(1));
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(50);

    // From the last answer. There is none where this is the only node that forwards: nodes without a gateway keep no upstreams.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    private readonly Queue<LWWDictionaryKey<string, UpstreamEntry>> _remaining = new(EntryBuckets.All);
    private readonly IActorRef _replicator;
    private int _pending;

    public CatchUpActor(IActorRef replicator)
    {
        _replicator = replicator;

        Receive<MeshView>(OnView);
        Receive<Ask>(_ => OnAsk());
        Receive<GetFailure>(failure => OnFailure((LWWDictionaryKey<string, UpstreamEntry>)failure.Key));
        Receive<IGetResponse>(_ => OnAnswer());
        Receive<Done>(_ => End());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private void OnView(MeshView view)
    {
        if (view.Members.Any(member => member.Status == MemberStatus.Up && member.Reachable && member.Name != view.Self?.Name))
        {
            if (!Timers.IsTimerActive("timeout"))
            {
                Timers.StartSingleTimer("timeout", Done.Instance, Timeout);
                OnAsk();
            }
        }
        else if (view.Self is { Status: MemberStatus.Up })
        {
            End(); // there is no other node to read from
        }
    }

    private void OnAsk()
    {
        while (_pending < MaxConcurrentReads && _remaining.TryDequeue(out var bucket))
        {
            _pending++;
            _replicator.Tell(Dsl.Get(bucket, FromOneOther));
        }
    }

    private void OnAnswer()
    {
        Timers.StartSingleTimer("timeout", Done.Instance, Timeout);
        _pending--;
        OnAsk();
        if (_pending == 0)
        {
            End();
        }
    }

    /// <summary>Tries again: the replicator may not know the other nodes yet, or the node that it asked has left.</summary>
    private void OnFailure(LWWDictionaryKey<string, UpstreamEntry> bucket)
    {
        _pending--;
        _remaining.Enqueue(bucket);
        Timers.StartSingleTimer("ask", Ask.Instance, RetryDelay);
    }

    private void End()
    {
        Context.Parent.Tell(Done.Instance);
        Context.Stop(Self);
    }

    /// <summary>Everything has been read, or there is no node to read from.</summary>
    internal sealed class Done : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static Done Instance { get; } = new();
    }

    private sealed class Ask : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static Ask Instance { get; } = new();
    }
}
