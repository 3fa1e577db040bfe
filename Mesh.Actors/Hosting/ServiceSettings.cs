using System.Globalization;
using Mesh.Configuration;
using Mesh.Primitives;

namespace Mesh;

/// <summary>
/// Settings of a service that its program gives: what <c>mesh.services.NAME</c> would say. Whatever is null comes from
/// <c>mesh.service-defaults</c>; the deployment's configuration wins over all of it.
/// </summary>
public sealed class ServiceSettings
{
    /// <summary>The routing policy for requests with a key: <c>consistent-hash</c> or <c>bounded-load</c>.</summary>
    public string? Policy { get; set; }

    /// <summary>The routing policy for requests without a key: <c>round-robin</c>, <c>random</c> or <c>least-loaded</c>.</summary>
    public string? KeylessPolicy { get; set; }

    /// <summary>Limit for a node's share of the requests in flight under <c>bounded-load</c>, as a multiple of its fair share.</summary>
    public double? LoadFactor { get; set; }

    /// <summary>How long a new node gets only a share of its keys.</summary>
    public TimeSpan? SlowStart { get; set; }

    /// <summary>Whether the next node may answer while a key's owner is suspect; must be the same on all nodes.</summary>
    public Affinity? Affinity { get; set; }

    /// <summary>Whether requests may safely run twice, if their caller doesn't say.</summary>
    public bool? Idempotent { get; set; }

    /// <summary>Whether an idempotent request that takes long is also sent to a second node.</summary>
    public bool? Hedge { get; set; }

    /// <summary>Number of requests that a handler runs at once on one node.</summary>
    public int? Concurrency { get; set; }

    /// <summary>Number of requests that may wait beyond that; for keyed services, that may wait or run over all keys.</summary>
    public int? QueueLimit { get; set; }

    /// <summary>Number of requests that may wait for one key.</summary>
    public int? MailboxLimit { get; set; }

    /// <summary>Number of keys that may be in the memory of a node at once.</summary>
    public int? KeyLimit { get; set; }

    /// <summary>How long a key may be idle before it is stopped.</summary>
    public TimeSpan? PassivateAfter { get; set; }

    /// <summary>How long a key keeps its in-memory state without a request; zero means forever. Does not apply to stored state.</summary>
    public TimeSpan? ForgetAfter { get; set; }

    /// <summary>How long after its last change a stored key is deleted; zero means never. A key with a reminder does not expire.</summary>
    public TimeSpan? ExpireAfter { get; set; }

    /// <summary>How long the method of a message, an event or a reminder may run.</summary>
    public TimeSpan? BackgroundTimeout { get; set; }

    /// <summary>Number of keys that may run messages, events and reminders on one node at the same time.</summary>
    public int? BackgroundLimit { get; set; }

    /// <summary>Whether a failed message or event blocks the later ones to the same key.</summary>
    public MessageOrder? MessageOrder { get; set; }

    /// <summary>Where the <see cref="IState{T}"/> of the keys is: <c>auto</c> for the node's store, or <c>memory</c>.</summary>
    public string? State { get; set; }

    /// <summary>How long a key may take to save its state when it is stopped.</summary>
    public TimeSpan? DeactivateTimeout { get; set; }

    /// <summary>The settings that are given, by the last part of their keys.</summary>
    internal IEnumerable<(string Key, string Value)> Given() => new (string Key, string? Value)[]
    {
        ("policy", Policy),
        ("keyless-policy", KeylessPolicy),
        ("load-factor", LoadFactor?.ToString(CultureInfo.InvariantCulture)),
        ("slow-start", Text(SlowStart)),
        ("affinity", Affinity?.ToString()),
        ("idempotent", Text(Idempotent)),
        ("hedge", Text(Hedge)),
        ("concurrency", Concurrency?.ToString(CultureInfo.InvariantCulture)),
        ("queue-limit", QueueLimit?.ToString(CultureInfo.InvariantCulture)),
        ("mailbox-limit", MailboxLimit?.ToString(CultureInfo.InvariantCulture)),
        ("key-limit", KeyLimit?.ToString(CultureInfo.InvariantCulture)),
        ("passivate-after", Text(PassivateAfter)),
        ("forget-after", Text(ForgetAfter)),
        ("expire-after", Text(ExpireAfter)),
        ("background-timeout", Text(BackgroundTimeout)),
        ("background-limit", BackgroundLimit?.ToString(CultureInfo.InvariantCulture)),
        ("message-order", MessageOrder?.ToString()),
        ("state", State),
        ("deactivate-timeout", Text(DeactivateTimeout)),
    }.Where(setting => setting.Value is not null).Select(setting => (setting.Key, setting.Value!));

    private static string? Text(TimeSpan? duration) => duration is { } some ? Quantity.Show(some) : null;

    private static string? Text(bool? flag) => flag is { } some ? some ? "on" : "off" : null;
}
