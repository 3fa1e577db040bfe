namespace Mesh.Storage;

/// <summary>The contents of a key's row.</summary>
/// <param name="Version">The number of commits since the row was created. The next commit must specify this version.</param>
/// <param name="Shape">The version of the state's type that wrote <paramref name="State"/>.</param>
/// <param name="State">The state as JSON in UTF-8; null if the state was never written, or was cleared.</param>
/// <param name="Reminders">The key's reminders as JSON in UTF-8; null if there are none.</param>
/// <param name="Wake">The time at which the key must be woken; null if there is no such time.</param>
internal sealed record StoredState(long Version, int Shape, byte[]? State, byte[]? Reminders, DateTimeOffset? Wake = null)
{
    /// <summary>A key without a row.</summary>
    public static StoredState None { get; } = new(0, 0, null, null);
}

/// <summary>A claim of a key, and the contents of the key's row at the time of the claim.</summary>
/// <param name="Claim">The fencing token. Its holder may write the key until the next claim.</param>
/// <param name="Stored">The last committed state.</param>
internal sealed record ClaimedKey(long Claim, StoredState Stored);

/// <summary>A key, with the claim and the version that its owner has in memory.</summary>
/// <param name="Key">The key.</param>
/// <param name="Claim">The claim with which the owner loaded the key.</param>
/// <param name="Version">The version that the owner last loaded or committed.</param>
internal readonly record struct KeyVersion(DurableKey Key, long Claim, long Version);
