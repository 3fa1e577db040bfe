namespace Mesh.TypedServices;

/// <summary>
/// System calls that each stored key answers besides the methods of its contract, which can't have such names. They are harmless from any
/// caller.
/// </summary>
internal static class KeyCalls
{
    /// <summary>Notifies the key that it may have messages or reminders to run. Answered after it has checked its mailbox.</summary>
    public static ReadOnlyMemory<byte> Mail { get; } = TypedCall.ToPayload("$mail", default);

    /// <summary>
    /// Notifies the key that a writer other than its owner may have changed it in the store. When it is answered, no request sees anything
    /// older.
    /// </summary>
    public static ReadOnlyMemory<byte> Refresh { get; } = TypedCall.ToPayload("$refresh", default);

    /// <summary>The reply to <see cref="Mail"/> from a key that cannot check its mailbox soon. Otherwise the reply is empty.</summary>
    public static ReadOnlyMemory<byte> Delayed { get; } = "delayed"u8.ToArray();

    public static bool IsMail(ReadOnlySpan<byte> payload) => payload.StartsWith(Mail.Span);

    public static bool IsRefresh(ReadOnlySpan<byte> payload) => payload.StartsWith(Refresh.Span);
}
