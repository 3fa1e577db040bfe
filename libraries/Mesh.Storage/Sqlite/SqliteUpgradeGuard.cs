using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Mesh.Storage.Sqlite;

/// <summary>The <see cref="UpgradeGuard"/> in SQLite.</summary>
/// <remarks>
/// In WAL mode, each connection holds a shared lock on the file until it is closed or its process ends. An exclusive lock therefore proves
/// that no 1.x node has the file open, not even a frozen node. Waiting nodes close the file between their attempts.
/// </remarks>
internal static class SqliteUpgradeGuard
{
    /// <summary>Begins the transaction of the upgrade. The connection keeps the file to itself until its locking mode is reset.</summary>
    /// <exception cref="UpgradePendingException">Another connection has the file open. The caller must close its connection.</exception>
    public static void BeginExclusive(SqliteSession session, SqliteConnection connection)
    {
        var nodes = ListNodes(session);

        // A command would retry for a second, and keep 1.x nodes from starting meanwhile.
        var result = raw.sqlite3_exec(connection.Handle, "pragma locking_mode = exclusive; begin immediate");
        if (result == raw.SQLITE_BUSY)
        {
            throw new UpgradePendingException(UpgradeGuard.Explain(
                nodes.Count > 0 ? string.Join(", ", nodes) : $"a node or another program, such as a backup tool, has {connection.DataSource} open"));
        }

        SqliteException.ThrowExceptionForRC(result, connection.Handle);
    }

    /// <summary>Nodes on the default store write no rows.</summary>
    private static List<string> ListNodes(SqliteSession session) =>
        session.First("select 1 from sqlite_schema where name = 'mesh_node'", _ => true)
            ? session.All(
                "select id || ' at ' || address from mesh_node where abs(unixepoch() - seen) < $0 order by born, id",
                row => row.GetString(0),
                NodeRow.ExpiresAfter.TotalSeconds)
            : [];
}
