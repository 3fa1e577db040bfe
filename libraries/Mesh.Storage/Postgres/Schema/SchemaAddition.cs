namespace Mesh.Storage.Postgres;

/// <summary>A database object that Mesh verifies, with the SQL that creates or repairs it.</summary>
/// <param name="IsMissing">An SQL condition: whether the object is missing or outdated. It reads only system catalogs.</param>
/// <param name="IsAllowed">An SQL condition: whether a node with the current role makes the change.</param>
/// <param name="Change">PL/pgSQL statements.</param>
internal sealed record SchemaAddition(string IsMissing, string IsAllowed, string Change)
{
    /// <summary>An SQL condition: whether the current role may create objects in Mesh's schema.</summary>
    public const string MayCreate = $"has_schema_privilege({PostgresNodes.Schema}, 'create')";

    /// <summary>An SQL condition: whether the current role has the rights of the owner of <c>mesh_state</c>.</summary>
    public const string OwnsState = "pg_has_role((select relowner from pg_class where oid = 'mesh_state'::regclass), 'usage')";

    public const string MayCreateAsOwner = $"{MayCreate} and {OwnsState}";

    /// <summary>The object's name in a warning; null if the job that needs the object reports its absence.</summary>
    public string? Name { get; init; }

    /// <summary>Whether services or replicas cannot start without the object.</summary>
    public bool IsNeededAtStartup { get; init; }

    public string Statement => $"if {IsMissing} then\n{Change}\nend if;";
}
