using Mesh.Inspection;
using Mesh.Storage.Postgres;

namespace Mesh.Administration;

/// <summary><c>state schema</c>: the tables in PostgreSQL, for databases in which nodes may not make them.</summary>
internal static class StateSchemaCommand
{
    public static CommandDefinition Definition { get; } = new(
        "schema",
        "Prints the SQL that creates or updates Mesh's tables in PostgreSQL. Use it if nodes lack the permission to change the schema.",
        [],
        _ => Output.Lines(PostgresSchema.Script().TrimEnd().Split('\n')))
    { Role = PbmRole.Viewer };
}
