using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>
/// The stored state of a key is incompatible with this version of its service. Unless the service catches the exception, the request is
/// refused with a message that describes the mismatch. Another version may be able to handle the same request.
/// </summary>
internal sealed class IncompatibleStateException : MeshException
{
    private static readonly TimeSpan RetryAfterUpgrade = TimeSpan.FromSeconds(5);

    private IncompatibleStateException(string code, string text, Outcome outcome, Reason reason, Exception? cause = null)
        : base(code, text, outcome, reason, cause)
    {
    }

    /// <summary>The reply to the request. It is not stored: the same request may succeed on the key's next node.</summary>
    public Reply Answer => IsRefusal ? ToReply() with { Outcome = Outcome } : Reply.Rejected(Reason, Message, RetryAfterUpgrade);

    /// <summary>Returns a refusal with the code and the message.</summary>
    public Reply ToReply() => Reply.Refusal(this, ContractJson.Options);

    /// <summary>Creates the exception for stored data that cannot be read, such as the state in <see cref="IState{T}.Value"/>.</summary>
    /// <param name="text">What was found, what was expected, and how to fix the error.</param>
    /// <param name="cause">The serializer's exception.</param>
    public static IncompatibleStateException ForUnreadable(string text, Exception cause) =>
        new("state-unreadable", text, Outcome.Refused, Reason.Unprocessable, cause);

    /// <summary>
    /// Creates the exception for a change that could lose members which a newer version has written, or assign them to the wrong object.
    /// The change is not stored.
    /// </summary>
    /// <param name="part">The part of the state that contains those members.</param>
    public static IncompatibleStateException ForNewerVersion(StatePart part)
    {
        while (part.Unknown.Count == 0 && part.Parts.FirstOrDefault(inner => inner.HasUnknown) is { } inner)
        {
            part = inner;
        }

        var (place, names) = (
            part.Path.Length > 0 ? part.Path : "the state", string.Join(", ", part.Unknown.Select(member => member.Name)));
        return new(
            "store-unavailable",
            $"cannot change the state: a newer version stored {names} in {place}, and this change could lose that data or assign it to the "
            + "wrong object. Nothing was stored. Retry after the upgrade. To avoid this error, give objects in lists an Id member or a "
            + "member with [Key].",
            Outcome.Rejected,
            Reason.StoreUnavailable);
    }
}
