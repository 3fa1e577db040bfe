namespace Mesh.Keys;

/// <summary>How long work without a caller waits for the store.</summary>
internal static class BackgroundTimeouts
{
    /// <summary>
    /// How long a mailbox turn waits to load the key's state and messages. It is short, because the key's callers wait for the turn.
    /// </summary>
    public static readonly TimeSpan Load = TimeSpan.FromSeconds(5);

    /// <summary>How long a key tries to commit the calls that have run.</summary>
    public static readonly TimeSpan Commit = TimeSpan.FromSeconds(10);
}
