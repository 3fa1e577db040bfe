using System.Collections.Immutable;
using Mesh.Configuration;
using Mesh.Membership;
using Mesh.Telemetry;

namespace Mesh.TypedServices;

/// <summary>What a node needs to run the keys of topics. Thread-safe.</summary>
/// <param name="store">Its store.</param>
/// <param name="node">Its name, clock and log.</param>
/// <param name="view">Returns the members of the cluster.</param>
internal sealed class NodeTopics(ITopicStore store, NodeContext node, Func<MeshView> view) : IDisposable
{
    private readonly CancellationTokenSource _stop = new();

    /// <summary>The services that take events.</summary>
    public SubscriberDirectory Subscribers { get; } = new(store, node.RequestClock, view);

    /// <summary>The last events of the keys that are here, for listeners.</summary>
    public RecentEvents Recent { get; } = new(node.RequestClock);

    /// <summary>Counts events and listeners.</summary>
    public TopicCounts Counts { get; init; } = new();

    /// <summary>Sends transient events; null only in tests.</summary>
    public TransientPublisher? Transient { get; init; }

    /// <summary>Carries events if there is no store; null if there is one, and before the start.</summary>
    public MemoryMail? Mail { get; private set; }

    /// <summary>Begins with a store. Completes when that knows the subscriptions of this node's services.</summary>
    /// <exception cref="OperationCanceledException">The start was abandoned.</exception>
    public Task StartStoredAsync(ImmutableArray<Subscription> own, CancellationToken cancellation) =>
        Subscribers.StartAsync(own, cancellation, _stop.Token);

    /// <summary>Begins without a store.</summary>
    /// <param name="send">Delivers events.</param>
    /// <param name="maxDeadline">The longest deadline of a request.</param>
    /// <param name="getDefinition">Returns the settings of a service.</param>
    public void StartInMemory(SendRequest send, TimeSpan maxDeadline, Func<string, ServiceDefinition> getDefinition)
    {
        node.Log.EventsInMemory();
        Mail = new(send, maxDeadline, node, _stop.Token)
        {
            MaxPayloadBytes = store.MaxPayloadBytes,
            GetTimeout = service => getDefinition(service).BackgroundTimeout,
            GetRetries = service => MailRetries.ForMessages(getDefinition(service)),
        };
    }

    public void Dispose() => _stop.Cancel(); // it has no timer, and nothing to free
}
