using Mesh.Services;

namespace Mesh.Configuration;

/// <summary>
/// The settings that a node needs to offer a service or to route to it, from code and <c>mesh.services.NAME</c>.
/// </summary>
public sealed record ServiceDefinition
{
    /// <summary>The service's name: 1 to 63 lower-case letters, digits and hyphens, starting with a letter.</summary>
    public required string Name { get; init; }

    /// <summary>
    /// The class that handles the requests, an <see cref="IServiceHandler"/> or a <see cref="KeyedActor"/>; null on a node that
    /// only routes to the service.
    /// </summary>
    public Type? Type { get; init; }

    /// <summary>Whether the service handles one request at a time for each key.</summary>
    public bool IsKeyed => Type is not null && (Type.IsAssignableTo(typeof(KeyedActor)) || Type.IsAssignableTo(typeof(IKeyedService)));

    /// <summary>
    /// Whether two nodes must never serve the same key: true for keyed actors, unless their affinity is preferred.
    /// </summary>
    public bool IsStrict => IsKeyed && Affinity != Affinity.Preferred;

    /// <summary>The routing policy for requests with a key.</summary>
    public required string Policy { get; init; }

    /// <summary>The routing policy for requests without a key.</summary>
    public required string KeylessPolicy { get; init; }

    /// <summary>
    /// Limit for a node's share of the requests in flight under <c>bounded-load</c>, as a multiple of its fair share; 1.01 to 10.
    /// Null means 1.5 for keyed actors and 1.25 for handlers.
    /// </summary>
    public required double? LoadFactor { get; init; }

    /// <summary>How long a new node gets only a share of its keys; zero disables slow start.</summary>
    public required TimeSpan SlowStart { get; init; }

    /// <summary>Whether a route may leave a suspect owner at once; <see cref="IsStrict"/> is the effective setting.</summary>
    public required Affinity Affinity { get; init; }

    /// <summary>Whether requests may safely run twice, if the caller doesn't specify it.</summary>
    public required bool Idempotent { get; init; }

    /// <summary>
    /// Whether an idempotent request that takes longer than nearly all others is also sent to a second node; not for keyed
    /// actors.
    /// </summary>
    public required bool Hedge { get; init; }

    /// <summary>Number of requests that a handler runs at once; 1 upward. Not used by keyed actors.</summary>
    public required int Concurrency { get; init; }

    /// <summary>
    /// Number of requests that may wait beyond that; 0 upward. For keyed actors: that may wait or run, over all keys.
    /// </summary>
    public required int QueueLimit { get; init; }

    /// <summary>Number of requests that may wait for one key's actor; 1 upward.</summary>
    public required int MailboxLimit { get; init; }

    /// <summary>
    /// Number of keys that may have an actor on a node at once; 1 upward. Null means as many as fit into the memory that the process may
    /// use.
    /// </summary>
    public int? KeyLimit { get; init; }

    /// <summary>How long a keyed actor may be idle before it is stopped.</summary>
    public required TimeSpan PassivateAfter { get; init; }

    /// <summary>How long a key keeps its in-memory state without a request; zero means forever. Does not apply to stored state.</summary>
    public TimeSpan ForgetAfter { get; init; }

    /// <summary>How long after its last change a stored key is deleted; zero means never.</summary>
    public TimeSpan ExpireAfter { get; init; }

    /// <summary>How long the method of a message, an event or a reminder may run.</summary>
    public TimeSpan BackgroundTimeout { get; init; } = DefaultBackgroundTimeout;

    /// <summary>
    /// Number of keys that may run messages, events and reminders on a node at the same time; 1 upward. Null means a quarter of
    /// <see cref="QueueLimit"/>.
    /// </summary>
    public int? BackgroundLimit { get; init; }

    /// <summary>Whether a failed message or event blocks the later ones to the same key.</summary>
    public MessageOrder MessageOrder { get; init; }

    /// <summary>The <see cref="BackgroundTimeout"/> unless <c>mesh.requests.default-deadline</c> is longer.</summary>
    internal static TimeSpan DefaultBackgroundTimeout => TimeSpan.FromSeconds(20);

    /// <summary>Whether the state of a typed service stays in memory although the node has a store.</summary>
    internal bool KeepsStateInMemory { get; init; }

    /// <summary>Whether the service's state and its replies are stored together.</summary>
    internal bool IsDurable { get; init; }

    /// <summary>How long a keyed actor may take to save its state when it is stopped.</summary>
    public required TimeSpan DeactivateTimeout { get; init; }
}

/// <summary>Whether a route may leave a suspect owner at once, or only when ownership has moved.</summary>
public enum Affinity
{
    /// <summary>Strict for keyed actors, preferred for handlers.</summary>
    Auto,

    /// <summary>While the owner is suspect, the next node on the preference list answers.</summary>
    Preferred,

    /// <summary>
    /// Requests wait for the owner until membership assigns the key to another node; two nodes never serve the same key.
    /// </summary>
    Strict,
}

/// <summary>What happens to the later messages and events of a key while an earlier one waits to be retried.</summary>
public enum MessageOrder
{
    /// <summary>Later messages run, and overtake the failed message.</summary>
    Relaxed,

    /// <summary>Later messages wait until the failed message has succeeded, or an operator has dropped it.</summary>
    Strict,
}
