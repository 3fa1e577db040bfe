using Mesh.TypedServices;

namespace Mesh.Capabilities;

/// <summary>
/// The stored state of a key and this version of its service do not fit. The request is refused with a text that says what does not fit,
/// unless the service catches this. Another version may be able to do the same.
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

    /// <summary>The state can't be read. <see cref="IState{T}.Value"/> throws it.</summary>
    /// <param name="text">What was found, what is wanted, and how to go on.</param>
    /// <param name="cause">What the serializer has thrown.</param>
    public static IncompatibleStateException OfUnreadable(string text, Exception cause) =>
        new("state-unreadable", text, Outcome.Refused, Reason.Unprocessable, cause);

    /// <summary>A newer version has written members that a change would lose, or give to the wrong object. It is not stored.</summary>
    /// <param name="part">Where they are.</param>
    public static IncompatibleStateException OfNewer(StatePart part)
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
