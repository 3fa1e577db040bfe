using Mesh.Contracts;

namespace Mesh;

/// <summary>Optional settings of a request. The default value sets none.</summary>
public readonly record struct RequestOptions
{
    /// <summary>The longest <see cref="RequestId"/>.</summary>
    public const int MaxRequestIdLength = 128;

    /// <summary>
    /// How long the caller waits at most: above zero, up to <c>mesh.requests.max-deadline</c>. Null
    /// uses <c>mesh.requests.default-deadline</c>.
    /// </summary>
    public TimeSpan? Deadline { get; init; }

    /// <summary>
    /// Whether the request may safely run twice, so that it can be sent to a second node when the first one becomes
    /// suspect. Null uses the service's own setting.
    /// </summary>
    public bool? Idempotent { get; init; }

    /// <summary>
    /// The caller's id of the request: 1 to 128 visible ASCII characters, unique for each request and the same for its retries. A
    /// node that has seen the id within a minute does not run the request again. Null for none.
    /// </summary>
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

    /// <summary>The time left of the request on whose behalf this one is sent; null for none. It limits the default deadline.</summary>
    internal TimeSpan? CallersTimeLeft { get; init; }

    /// <summary>Whether Mesh itself sends the request: then it counts in no statistics of callers.</summary>
    internal bool IsSystemRequest { get; init; }

    /// <summary>The request on whose behalf this one is sent, if that may be retried; null for none.</summary>
    internal CallingRequest? Caller { get; init; }

    /// <summary>Whether a text is a valid request id.</summary>
    public static bool IsRequestId(string id)
    {
        ArgumentNullException.ThrowIfNull(id);
        return id.Length is > 0 and <= MaxRequestIdLength && !id.AsSpan().ContainsAnyExceptInRange('!', '~');
    }
}
