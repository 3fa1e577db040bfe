namespace Mesh.Storage;

/// <summary>The tables that a reset empties, in SQLite and in PostgreSQL.</summary>
internal static class DataTables
{
    /// <summary>All tables except <c>mesh_schema</c>, <c>mesh_node</c> and <c>mesh_index</c>, which describe the store itself.</summary>
    public static IReadOnlyList<string> All { get; } =
    [
        "mesh_state", "mesh_message", "mesh_answer", "mesh_origin", "mesh_inbox", "mesh_job_end",
        "mesh_collection", "mesh_entry", "mesh_cleared", "mesh_index_entry", "mesh_index_backlog",
        "mesh_reply_3", "mesh_reply_4", "mesh_reply_5",
    ];
}
