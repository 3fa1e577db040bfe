namespace Mesh.MailDelivery;

/// <summary>The transactions that the current method or its callers have begun on contexts with an outbox.</summary>
internal static class OpenTransactions
{
    private static readonly AsyncLocal<Func<bool>[]?> Flow = new();

    public static bool Exist => Flow.Value?.Any(isOpen => isOpen()) ?? false;

    /// <summary>Adds a transaction. Do not call this from an async method, which keeps the change from its own caller.</summary>
    public static void Add(Func<bool> isOpen) => Flow.Value = [.. Flow.Value?.Where(earlier => earlier()) ?? [], isOpen];
}
