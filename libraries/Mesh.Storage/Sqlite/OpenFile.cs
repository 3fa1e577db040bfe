using System.Runtime.InteropServices;
using SQLitePCL;

namespace Mesh.Storage.Sqlite;

/// <summary>What SQLite knows of a file that it has open, and its .NET wrapper does not offer.</summary>
internal static partial class OpenFile
{
    private const int HasMoved = 20; // SQLITE_FCNTL_HAS_MOVED

    /// <summary>
    /// Whether the file is no longer where it was opened: it was deleted, moved or replaced. SQLite goes on writing it, and with the last
    /// process that has it open all of that is lost.
    /// </summary>
    public static bool IsGone(sqlite3 database) => Control(database, 0, HasMoved, out var isGone) == raw.SQLITE_OK && isGone != 0;

    [LibraryImport("e_sqlite3", EntryPoint = "sqlite3_file_control")]
    private static partial int Control(sqlite3 database, nint name, int operation, out int result);
}
