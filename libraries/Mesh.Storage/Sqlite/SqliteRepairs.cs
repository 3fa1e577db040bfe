using Mesh.Storage.Queries;

namespace Mesh.Storage.Sqlite;

/// <summary>SQL that restores the indexes and views of a file, for example after its tables were copied from another file.</summary>
internal static class SqliteRepairs
{
    /// <summary>Returns 1 if both views exist, and hide request contexts.</summary>
    public const string AreViewsCurrent = $"""
        select count(*) = 2 from sqlite_schema
         where name = 'mesh_state_view' or (name = 'mesh_entry_view' and instr(sql, '{ReportingViews.HidesContexts}'))
        """;

    public static string ReplaceViews { get; } = $"""
        create view if not exists mesh_state_view as
          select service, key, version, state from mesh_state where state is not null and service <> 'mesh-topics';
        drop view if exists mesh_entry_view;
        create view mesh_entry_view as {ReportingViews.SelectEntries("json_remove(e.value, '$.context')")};
        """;

    /// <summary>Repeats the statements that create the indexes of the current tables. Each statement must be on a line of its own.</summary>
    public static string CreateMissingIndexes { get; } = string.Join('\n', SqliteSchema.Steps
        .Select(step => step.Replace("create index mesh_", "create index if not exists mesh_", StringComparison.Ordinal))
        .Append(SqliteCollectionSchema.Create)
        .SelectMany(statements => statements.Split('\n'))
        .Where(line => line.Contains(" index if not exists ", StringComparison.Ordinal))
        .Where(line => DataTables.All.Append("mesh_index").Any(table => line.Contains($" on {table} ", StringComparison.Ordinal))));
}
