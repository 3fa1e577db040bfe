using Mesh.Storage;
using Mesh.Storage.Postgres;

namespace Mesh.TypedServices;

/// <summary>Where the state of typed services is.</summary>
internal enum StateStoreKind
{
    Memory,
    Sqlite,
    Postgres,

    /// <summary>A database that a test has made.</summary>
    Given,
}

/// <summary>The <c>mesh.state</c> section.</summary>
/// <param name="kind">Which store.</param>
/// <param name="location">The directory of SQLite, or the connection string of PostgreSQL.</param>
internal sealed class StateOptions(StateStoreKind kind, string location) // not a record: ToString would show the password
{
    public static StateOptions InMemory { get; } = new(StateStoreKind.Memory, "");

    /// <summary>The database, if a test has made one.</summary>
    public IStateDatabase? Database { get; private init; }

    /// <summary>The data source or password provider that the application has supplied for PostgreSQL; null for none.</summary>
    public PostgresAccess? Access { get; init; }

    public StateStoreKind Kind { get; } = kind;

    public string Location { get; } = location;

    /// <summary>
    /// Whether this is the default store, not a configured one. Then the node runs without it if it is unusable, and commits don't wait for
    /// the disk.
    /// </summary>
    public bool IsDefault { get; private init; }

    /// <summary>Why state is in memory although that was not configured; null if it was configured, or if state is stored.</summary>
    public string? WhyInMemory { get; private init; }

    /// <summary>Another default directory that also has a state file of this program, which is not used; usually null.</summary>
    public string? IgnoredDirectory { get; init; }

    /// <summary>The default SQLite file.</summary>
    public static StateOptions ByDefault(string directory, string? ignoredDirectory = null) =>
        new(StateStoreKind.Sqlite, directory) { IsDefault = true, IgnoredDirectory = ignoredDirectory };

    /// <summary>No store: none is configured, and no default is available.</summary>
    /// <param name="why">The reason, worded as the end of a sentence.</param>
    public static StateOptions Without(string why) => new(StateStoreKind.Memory, "") { WhyInMemory = why };

    /// <summary>
    /// Lets nodes use a database that a test has made. Its calls complete synchronously, and services resume on the calling thread.
    /// </summary>
    public static StateOptions Of(IStateDatabase database) => new(StateStoreKind.Given, "") { Database = database };
}
