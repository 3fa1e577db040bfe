using System.Collections.Immutable;
using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>What the topic keys of a node share. Thread-safe.</summary>
internal sealed class NodeTopics(
    SubscriberDirectory subscribers, TopicCounts counts, TransientPublisher transient, KeySettings settings, NodeContext node) : IDisposable
{
    private readonly CancellationTokenSource _stop = new();

    /// <summary>The services that subscribe to events.</summary>
    public SubscriberDirectory Subscribers => subscribers;

    /// <summary>The last events of this node's topic keys, for listeners.</summary>
    public RecentEvents Recent { get; } = new(node.RequestClock);

    /// <summary>Counts events and listeners.</summary>
    public TopicCounts Counts => counts;

    /// <summary>Sends transient events.</summary>
    public TransientPublisher Transient => transient;

    /// <summary>Delivers events if the node has no store; null if the node has a store or has not started.</summary>
    public MemoryMail? Mail { get; private set; }

    /// <summary>Starts the topics of a node with a store. Completes when the node's subscriptions are stored.</summary>
    /// <exception cref="OperationCanceledException">The start was abandoned.</exception>
    public Task StartStoredAsync(ImmutableArray<Subscription> ownSubscriptions, CancellationToken cancellationToken) =>
        Subscribers.StartAsync(ownSubscriptions, cancellationToken, _stop.Token);

    /// <summary>Starts the topics of a node without a store.</summary>
    /// <param name="send">Delivers events.</param>
    /// <param name="maxDeadline">The longest deadline of a request.</param>
    /// <param name="getDefinition">Returns the settings of a service.</param>
    /// <param name="typed">Has the options of the subscribers' methods.</param>
    public void StartInMemory(SendRequest send, TimeSpan maxDeadline, Func<string, ServiceDefinition> getDefinition, TypedServiceSet typed)
    {
        node.Log.EventsInMemory();
        Mail = new(send, maxDeadline, node, _stop.Token)
        {
            MaxPayloadBytes = settings.MaxPayloadBytes,
            GetTimeout = (service, method) => typed.Find(service)?.Class.FindOptions(method)?.Timeout ?? getDefinition(service).BackgroundTimeout,
            GetRetries = (service, method) => MailRetries.ForMessages(getDefinition(service)).With(typed.Find(service)?.Class.FindOptions(method)),
        };
    }

    public void Dispose() => _stop.Cancel(); // the source has no timer, so there is nothing to free
}
