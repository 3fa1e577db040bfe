using Microsoft.Data.Sqlite;

namespace Mesh.Storage.Sqlite;

/// <summary>What SQLite's result codes mean for what was to be stored.</summary>
internal static class SqliteFaults
{
    private const int Busy = 5;
    private const int Locked = 6;
    private const int Full = 13;
    private const int TooBig = 18;
    private const int Constraint = 19;
    private const int Mismatch = 20;

    /// <summary>A statement failed, and its transaction was rolled back.</summary>
    public static DatabaseException Explain(SqliteException fault) => new(
        fault.SqliteErrorCode is TooBig or Constraint or Mismatch ? DatabaseFault.Refused : DatabaseFault.NotReached,
        fault.SqliteErrorCode == Full ? "the disk is full" : fault.Message,
        fault);

    /// <summary>The file is not where it was.</summary>
    public static DatabaseException Gone(string file) => new(
        DatabaseFault.NotReached,
        $"{file} was deleted, moved or replaced while nodes were using it. Stop all nodes, restore the file or a backup, and start the "
        + "nodes again");

    /// <summary>A commit failed. If the disk failed it halfway, the next start may find it in the file.</summary>
    public static DatabaseException ExplainCommit(SqliteException fault) =>
        fault.SqliteErrorCode is Busy or Locked or Full
            ? Explain(fault)
            : new DatabaseException(DatabaseFault.InDoubt, fault.Message, fault);
}
