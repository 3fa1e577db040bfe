using Mesh.Storage;
using Mesh.Storage.Memory;
using Mesh.Storage.Sqlite;

namespace Mesh.Keys;

/// <summary>The <c>mesh.state</c> section.</summary>
/// <param name="provider">The store; null if each node keeps state in its own memory.</param>
internal sealed class StateOptions(IStoreProvider? provider)
{
    public static StateOptions InMemory { get; } = new(null);

    public IStoreProvider? Provider => provider;

    /// <summary>Whether this is the default store, not a configured store.</summary>
    public bool IsDefault { get; private init; }

    /// <summary>Why the node has no store although memory was not configured; otherwise null. Such a node must have nothing to store.</summary>
    public string? WhyMissing { get; private init; }

    /// <summary>Another default directory that also has a state file of this application, which is not used; usually null.</summary>
    public string? IgnoredDirectory { get; init; }

    /// <summary>Returns the options for the default SQLite file.</summary>
    public static StateOptions ByDefault(string directory, bool syncs, string? ignoredDirectory) =>
        new(new SqliteStoreProvider(directory, syncs)) { IsDefault = true, IgnoredDirectory = ignoredDirectory };

    /// <summary>Returns the options for a node without a store: no store is configured, and no default is available.</summary>
    /// <param name="why">The reason, worded as the end of a sentence.</param>
    public static StateOptions Without(string why) => new(null) { WhyMissing = why };

    /// <summary>Lets nodes use a database that a test has created.</summary>
    public static StateOptions ForTest(IStateDatabase database) => new(new MemoryStoreProvider(database));
}
