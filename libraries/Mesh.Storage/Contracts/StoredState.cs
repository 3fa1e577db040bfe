namespace Mesh.Storage;

/// <summary>What is stored of a key.</summary>
/// <param name="Version">How many commits there were since the key's row was made. The next commit names it.</param>
/// <param name="Shape">The version of the state's type that wrote <paramref name="State"/>.</param>
/// <param name="State">The state as JSON in UTF-8; null if none was written, or it was cleared.</param>
/// <param name="Reminders">The key's reminders as JSON in UTF-8; null if there are none.</param>
/// <param name="Wake">When the key has to be woken; null if it does not have to be.</param>
internal sealed record StoredState(long Version, int Shape, byte[]? State, byte[]? Reminders, DateTimeOffset? Wake = null)
{
    /// <summary>A key without a row.</summary>
    public static StoredState None { get; } = new(0, 0, null, null);
}

/// <summary>A key that was claimed, and what was stored of it then.</summary>
/// <param name="Claim">The fencing token: its holder may write the key until the next claim.</param>
/// <param name="Stored">The last committed state.</param>
internal sealed record ClaimedKey(long Claim, StoredState Stored);

/// <summary>A key as its owner knows it.</summary>
/// <param name="Key">The key.</param>
/// <param name="Claim">The claim that it was loaded with.</param>
/// <param name="Version">The version that was loaded, or committed last.</param>
internal readonly record struct KeyVersion(DurableKey Key, long Claim, long Version);
