using Mesh.Contracts;

namespace Mesh;

/// <summary>Optional settings of a request. With the default value, the request uses the configured defaults.</summary>
public readonly record struct RequestOptions
{
    /// <summary>The maximum length of a <see cref="RequestId"/>, in characters.</summary>
    public const int MaxRequestIdLength = 128;

    /// <summary>
    /// The maximum time that the caller waits (a timeout). It must be positive, and at most <c>mesh.requests.max-deadline</c>.
    /// </summary>
    /// <remarks>
    /// If the value is null, the request uses <c>mesh.requests.default-deadline</c>. For a service with stored state, the default is 20
    /// seconds, or that setting if it is longer. A default deadline begins again after a wait for the node's startup.
    /// Nothing extends a deadline while the request travels.
    /// </remarks>
    public TimeSpan? Deadline { get; init; }

    /// <summary>
    /// Whether the request can safely run twice. Mesh may resend an idempotent request to a second node when the first node becomes
    /// suspect. If the value is null, the setting of the service applies.
    /// </summary>
    public bool? Idempotent { get; init; }

    /// <summary>
    /// An idempotency key of 1 to 128 visible ASCII characters, or null. Use a new ID for each request, and the same ID when you retry that
    /// request.
    /// </summary>
    /// <remarks>
    /// A node that has seen the ID within <c>mesh.requests.dedup-window</c> (one minute by default) returns the first reply, and does not
    /// run the request again. A service with stored state returns the first reply or refusal from any node for at least five minutes.
    /// </remarks>
    public string? RequestId { get; init; }

    /// <summary>
    /// Whether the request changes nothing. Then it needs no id that would keep a strict key's owner from running it twice, which would
    /// also keep its answer in memory.
    /// </summary>
    internal bool IsReadOnly { get; init; }

    /// <summary>
    /// The tag of the only node that can answer, which gets the request wherever its key belongs, unless the key is strict; 0 for none.
    /// </summary>
    internal uint PinnedTo { get; init; }

    /// <summary>Whether the request goes to the key's owner even if the service is stateless, because it concerns the mailbox.</summary>
    internal bool IsForOwner { get; init; }

    /// <summary>The time left of the request on whose behalf this one is sent; null for none. It limits the default deadline.</summary>
    internal TimeSpan? CallersTimeLeft { get; init; }

    /// <summary>Whether Mesh itself sends the request: then it counts in no statistics of callers.</summary>
    internal bool IsSystemRequest { get; init; }

    /// <summary>The request on whose behalf this one is sent, if that may be retried; null for none.</summary>
    internal CallingRequest? Caller { get; init; }

    /// <summary>Null unless the call comes from a route or has passed outgoing filters, which can repeat it.</summary>
    internal CallAttempts? Attempts { get; init; }

    /// <summary>Null unless the call comes from a route.</summary>
    internal RouteAttempts? Route { get; init; }

    /// <summary>The request context; null for none.</summary>
    internal RequestContext? Context { get; init; }

    /// <summary>Whether the request comes from an HTTP caller.</summary>
    internal bool IsExternal { get; init; }

    /// <summary>Whether the request comes from a user of the application, who may call only what a filter or an attribute admits.</summary>
    internal bool NeedsAccessRule { get; init; }

    /// <summary>Whether the request must be sent only if it is idempotent, because the caller's earlier attempt may have run.</summary>
    internal bool RequiresIdempotence { get; init; }

    /// <summary>Returns whether a string is a valid request ID: 1 to 128 visible ASCII characters.</summary>
    public static bool IsRequestId(string id)
    {
        ArgumentNullException.ThrowIfNull(id);
        return id.Length is > 0 and <= MaxRequestIdLength && !id.AsSpan().ContainsAnyExceptInRange('!', '~');
    }
}
