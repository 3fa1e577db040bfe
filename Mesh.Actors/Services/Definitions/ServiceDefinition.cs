using Mesh.Services;

namespace Mesh.Configuration;

/// <summary>
/// The effective settings that a node uses to host a service or to route requests to the service. The settings come from code and from
/// <c>mesh.services.NAME</c>.
/// </summary>
public sealed record ServiceDefinition
{
    /// <summary>The service's name: 1 to 63 lowercase letters, digits and hyphens, starting with a letter.</summary>
    public required string Name { get; init; }

    /// <summary>
    /// The class that handles the requests, such as an <see cref="IServiceHandler"/> or a <see cref="KeyedActor"/>. The value is null on a
    /// node that only routes requests to the service.
    /// </summary>
    public Type? Type { get; init; }

    /// <summary>Whether the service handles one request at a time for each key.</summary>
    public bool IsKeyed => Type is not null && Type.IsAssignableTo(typeof(IKeyedService));

    /// <summary>
    /// Whether two nodes must never serve the same key at the same time. The value is true for a keyed service, unless its affinity is
    /// preferred.
    /// </summary>
    public bool IsStrict => IsKeyed && Affinity != Affinity.Preferred;

    /// <summary>The routing policy for requests with a key.</summary>
    public string Policy { get; init; } = string.Empty;

    /// <summary>The routing policy for requests without a key.</summary>
    public string KeylessPolicy { get; init; } = string.Empty;

    /// <summary>
    /// Under <c>bounded-load</c>, the maximum share of the requests in flight that one node receives, as a multiple of its fair share. The
    /// range is 1.01 to 10. Null means 1.5 for keyed actors and 1.25 for handlers.
    /// </summary>
    public double? LoadFactor { get; init; }

    /// <summary>How long a new node receives only part of its keys. Zero disables slow start.</summary>
    public TimeSpan SlowStart { get; init; }

    /// <summary>
    /// The configured affinity, which determines whether another node can serve a key while its owner is suspect. <see cref="IsStrict"/>
    /// has the effective value.
    /// </summary>
    public Affinity Affinity { get; init; }

    /// <summary>Whether requests can safely run twice. This value applies when the caller does not specify idempotency.</summary>
    public bool Idempotent { get; init; }

    /// <summary>
    /// Whether an idempotent request that is slower than 95% of recent requests is also sent to a second node (hedging). Does not apply to
    /// keyed actors.
    /// </summary>
    public bool Hedge { get; init; }

    /// <summary>How many places of the queue background work can take by default. The same limit applies to reads from rows.</summary>
    internal int SideWorkLimit => Math.Clamp(QueueLimit / 4, 1, 1_024);

    /// <summary>The wait after which an overloaded queue rejects a call; null if calls wait until their deadlines.</summary>
    internal TimeSpan? MaxQueueWait { get; init; }

    /// <summary>
    /// The maximum number of requests that a handler runs concurrently on one node. The minimum is 1. Does not apply to keyed actors.
    /// </summary>
    public int Concurrency { get; init; }

    /// <summary>
    /// The maximum number of requests that can wait on one node. The minimum is 0. For keyed actors, the limit counts waiting and running
    /// requests of all keys. With <c>queue-limit = auto</c>, a lower limit applies to a request of over 4 KiB.
    /// </summary>
    public int QueueLimit { get; init; }

    /// <summary>The limit for the largest requests with <c>queue-limit = auto</c>; null with a configured limit.</summary>
    internal int? LargeRequestLimit { get; init; }

    /// <summary>The maximum number of requests that can wait for one key. The minimum is 1.</summary>
    public int MailboxLimit { get; init; }

    /// <summary>
    /// The maximum number of keys that can be active on one node. The minimum is 1. Null means that the limit is derived from the memory
    /// that is available to the process.
    /// </summary>
    public int? KeyLimit { get; init; }

    /// <summary>How long a keyed actor can be idle before Mesh stops it.</summary>
    public TimeSpan PassivateAfter { get; init; }

    /// <summary>How long a key keeps its in-memory state without a request; zero means forever. Does not apply to stored state.</summary>
    public TimeSpan ForgetAfter { get; init; }

    /// <summary>How long after its last change a stored key is deleted; zero means never.</summary>
    public TimeSpan ExpireAfter { get; init; }

    /// <summary>How long the method of a message, an event or a reminder may run.</summary>
    public TimeSpan BackgroundTimeout { get; init; } = DefaultBackgroundTimeout;

    /// <summary>
    /// The maximum number of keys that can run messages, events and reminders on one node at the same time. The minimum is 1. Null means a
    /// quarter of <see cref="QueueLimit"/>, and at most 1,024.
    /// </summary>
    public int? BackgroundLimit { get; init; }

    /// <summary>Whether a failed message or event blocks later messages and events for the same key.</summary>
    public MessageOrder MessageOrder { get; init; }

    /// <summary>How often a message or an event can fail before it is parked: 1 to 99. Null means no limit.</summary>
    public int? MessageAttempts { get; init; } = DefaultMessageAttempts;

    /// <summary>How often a reminder can fail before it is parked, or skips an occurrence: 1 to 99. Null means no limit.</summary>
    public int? ReminderAttempts { get; init; }

    /// <summary>The longest delay before a failed message, event or reminder is retried.</summary>
    public TimeSpan MaxRetryDelay { get; init; } = DefaultMaxRetryDelay;

    /// <summary>When read-only methods can use stored state without confirming it with the database. Applies only in replica mode.</summary>
    public StaleReads StaleReads { get; init; }

    /// <summary>How long after the database last confirmed a key's state <see cref="StaleReads"/> can use that state.</summary>
    public TimeSpan MaxStaleness { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Whether any replica answers read-only calls from the key's row. Applies only in replica mode.</summary>
    public RowReads RowReads { get; init; }

    /// <summary>Whether the calls that wait for a stored key share one commit.</summary>
    public SharedCommits SharedCommits { get; init; }

    /// <summary>Whether a rollback in a key's method restores the key's state.</summary>
    public OnRollback OnRollback { get; init; }

    /// <summary>The <see cref="BackgroundTimeout"/> unless <c>mesh.requests.default-deadline</c> is longer.</summary>
    internal static TimeSpan DefaultBackgroundTimeout => TimeSpan.FromSeconds(20);

    internal static int DefaultMessageAttempts => 10;

    internal static TimeSpan DefaultMaxRetryDelay => TimeSpan.FromHours(1);

    /// <summary>
    /// How long after its deadline a method of a stored key is abandoned; null for the default, and <see cref="TimeSpan.MaxValue"/> for never.
    /// </summary>
    internal TimeSpan? AbandonAfter { get; init; }

    /// <summary>Whether the end of each job is recorded.</summary>
    internal bool RecordsJobs { get; init; } = true;

    /// <summary>Whether a running job is canceled when its key moves, as a message is.</summary>
    internal bool InterruptsMovedJobs { get; init; }

    /// <summary>How many abandoned methods may still run on a node; null for the default.</summary>
    internal int? MaxAbandoned { get; init; }

    /// <summary>Whether the state of a typed service stays in memory although the node has a store.</summary>
    internal bool KeepsStateInMemory { get; init; }

    /// <summary>Whether the service's state and its replies are stored together.</summary>
    internal bool IsDurable { get; init; }

    /// <summary>The settings of the stored keys that run the messages of a stateless typed service; null for other services.</summary>
    internal ServiceDefinition? Mailboxes { get; init; }

    /// <summary>Whether this node delivers stored messages to the service.</summary>
    internal bool ReceivesMessages => IsDurable || Mailboxes is not null;

    /// <summary>How long a keyed actor may take to save its state when it is stopped.</summary>
    public TimeSpan DeactivateTimeout { get; init; }
}

/// <summary>Specifies whether another node can serve a key while the key's owner is suspect.</summary>
public enum Affinity
{
    /// <summary>Mesh uses <see cref="Strict"/> for keyed services, and <see cref="Preferred"/> for stateless services.</summary>
    Auto,

    /// <summary>
    /// While the owner is suspect, the next node on the key's preference list serves the key. Two nodes can briefly serve the same key.
    /// </summary>
    Preferred,

    /// <summary>
    /// Requests wait for the owner until the cluster assigns the key to another node. Two nodes never serve the same key at the same time.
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
