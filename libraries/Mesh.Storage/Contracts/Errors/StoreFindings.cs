namespace Mesh.Storage;

/// <summary>The problems in a database that only an operator can fix. Each text includes its remedy, and null means no problem.</summary>
internal sealed record StoreFindings
{
    public static StoreFindings None { get; } = new();

    /// <summary>Functions, triggers, views or indexes that are missing or outdated, and that the node could not repair.</summary>
    public string? SchemaDefects { get; init; }

    /// <summary>Roles that have more privileges on Mesh's other objects than on <c>mesh_state</c>.</summary>
    public string? WiderPrivileges { get; init; }

    /// <summary>A transaction that keeps the database from removing old row versions.</summary>
    public string? LongTransaction { get; init; }
}
