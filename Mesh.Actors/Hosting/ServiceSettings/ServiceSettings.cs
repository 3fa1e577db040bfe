using Mesh.Configuration;

namespace Mesh;

/// <summary>
/// The settings of a service in code. Each property corresponds to a key of <c>mesh.services.NAME</c>. A property that is null uses the
/// value from <c>mesh.service-defaults</c>, which <see cref="MeshBuilder.ConfigureServiceDefaults"/> changes. The deployment's
/// configuration overrides these settings.
/// </summary>
public sealed class ServiceSettings
{
    /// <summary>The value of <see cref="MessageAttempts"/> and <see cref="ReminderAttempts"/> that retries without a limit.</summary>
    public const int UnlimitedAttempts = int.MaxValue;

    /// <summary>The routing policy for requests with a key: <c>consistent-hash</c> or <c>bounded-load</c>.</summary>
    public string? Policy { get; set; }

    /// <summary>The routing policy for requests without a key: <c>round-robin</c>, <c>random</c> or <c>least-loaded</c>.</summary>
    public string? KeylessPolicy { get; set; }

    /// <summary>
    /// Under <c>bounded-load</c>, the maximum share of the requests in flight that one node receives, as a multiple of its fair share.
    /// </summary>
    public double? LoadFactor { get; set; }

    /// <summary>How long a new node receives only part of its keys, so that the node can warm up.</summary>
    public TimeSpan? SlowStart { get; set; }

    /// <summary>Whether another node can serve a key while the key's owner is suspect. The value must be the same on all nodes.</summary>
    public Affinity? Affinity { get; set; }

    /// <summary>Whether requests can safely run twice. This value applies when the caller does not specify idempotency.</summary>
    public bool? Idempotent { get; set; }

    /// <summary>Whether a slow idempotent request is also sent to a second node (hedging).</summary>
    public bool? Hedge { get; set; }

    /// <summary>The maximum number of requests that a stateless service runs concurrently on one node.</summary>
    public int? Concurrency { get; set; }

    /// <summary>
    /// The maximum number of requests that can wait on one node. For a keyed service, the limit counts waiting and running requests of all
    /// keys. While a few keys fill the queue, the other keys can use up to as many places again.
    /// </summary>
    public int? QueueLimit { get; set; }

    /// <summary>The maximum number of requests that can wait for one key.</summary>
    public int? MailboxLimit { get; set; }

    /// <summary>
    /// The wait after which a call is rejected as <see cref="Reason.Overloaded"/> if its queue keeps growing. A burst or one slow call
    /// causes no rejection. <see cref="Timeout.InfiniteTimeSpan"/> lets every call wait until its deadline.
    /// </summary>
    public TimeSpan? MaxQueueWait { get; set; }

    /// <summary>The maximum number of keys that can be active in the memory of one node.</summary>
    public int? KeyLimit { get; set; }

    /// <summary>How long a key can be idle before Mesh deactivates it.</summary>
    public TimeSpan? PassivateAfter { get; set; }

    /// <summary>How long a key keeps its in-memory state without a request; zero means forever. Does not apply to stored state.</summary>
    public TimeSpan? ForgetAfter { get; set; }

    /// <summary>How long after its last change a stored key is deleted; zero means never. A key with a reminder does not expire.</summary>
    public TimeSpan? ExpireAfter { get; set; }

    /// <summary>How long the method of a message, an event or a reminder may run.</summary>
    public TimeSpan? BackgroundTimeout { get; set; }

    /// <summary>
    /// How long after its deadline Mesh abandons a method that still runs, and frees its stored key or its mailbox.
    /// <see cref="Timeout.InfiniteTimeSpan"/> means never.
    /// </summary>
    public TimeSpan? AbandonAfter { get; set; }

    /// <summary>The maximum number of keys that can run messages, events and reminders on one node at the same time.</summary>
    public int? BackgroundLimit { get; set; }

    /// <summary>Whether the end of each job is recorded. Without a record, a job that has ended is unknown.</summary>
    public bool? JobRecords { get; set; }

    /// <summary>Whether a failed message or event blocks later messages and events for the same key.</summary>
    public MessageOrder? MessageOrder { get; set; }

    /// <summary>How often a message or an event can fail before it is parked: 1 to 99, or <see cref="UnlimitedAttempts"/>.</summary>
    public int? MessageAttempts { get; set; }

    /// <summary>
    /// How often a reminder can fail: 1 to 99, or <see cref="UnlimitedAttempts"/>. At the limit, a recurring reminder skips the occurrence,
    /// and any other reminder is parked.
    /// </summary>
    public int? ReminderAttempts { get; set; }

    /// <summary>The longest delay before a failed message, event or reminder is retried: from one second to one day.</summary>
    public TimeSpan? MaxRetryDelay { get; set; }

    /// <summary>When read-only methods can use stored state without confirming it with the database. Applies only in replica mode.</summary>
    public StaleReads? StaleReads { get; set; }

    /// <summary>How long after the database last confirmed a key's state <see cref="StaleReads"/> can use that state.</summary>
    public TimeSpan? MaxStaleness { get; set; }

    /// <summary>Whether any replica answers read-only calls from the key's row. Applies only in replica mode.</summary>
    public RowReads? RowReads { get; set; }

    /// <summary>Whether the calls that wait for a stored key share one commit.</summary>
    public SharedCommits? SharedCommits { get; set; }

    /// <summary>Whether a rollback of a transaction of <c>IMeshDb</c> restores the key's state.</summary>
    public OnRollback? OnRollback { get; set; }

    /// <summary>Where the service's <see cref="IState{T}"/> is kept: <c>auto</c> for the node's store, or <c>memory</c>.</summary>
    public string? State { get; set; }

    /// <summary>How long a key can take to save its state when it is deactivated.</summary>
    public TimeSpan? DeactivateTimeout { get; set; }
}
