namespace Mesh.Keys;

/// <summary>
/// The call's database transaction was lost, for example in a deadlock. The method can succeed if it runs again from its start.
/// </summary>
internal sealed class RolledBackException(string message, Exception? cause) : Exception(message, cause)
{
    /// <summary>The reply to the request. It is never stored, and the caller's node sends the request again.</summary>
    public Reply Answer => Reply.Unknown(Reason.StoreUnavailable, Message);

    /// <summary>Whether a method's reply is the <see cref="Answer"/> of such an exception.</summary>
    public static bool IsAnswer(in Reply reply) => reply is { Outcome: Outcome.Unknown, Reason: Reason.StoreUnavailable };
}
