using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Mesh.Storage.Sqlite;

/// <summary>Opens the database file of a directory, and makes or updates its tables.</summary>
internal static class SqliteFile
{
    private const int NotADatabase = 26;

    /// <summary>Opens the file, which is made if it is missing, once for writing and twice for reading.</summary>
    /// <param name="file">The path of the file.</param>
    /// <param name="mustExist">Whether a file of Mesh 1.x is refused instead of upgraded.</param>
    /// <param name="cancellationToken">Interrupts the conversion of old rows, which the next call continues.</param>
    /// <exception cref="StoreRefusedException">It can't be used.</exception>
    /// <exception cref="UpgradePendingException">The file still belongs to Mesh 1.x.</exception>
    /// <exception cref="DatabaseException">Another process keeps it locked, or its upgrade is not complete yet.</exception>
    public static async Task<(SqliteSession Writer, SqliteSession Reader, SqliteSession Queries)> OpenAsync(
        string file, bool mustExist, CancellationToken cancellationToken)
    {
        SqliteConnection? connection = null;
        try
        {
            if (!File.Exists(file)) // to open and close it would end the locks that SQLite has in this process
            {
                OwnerOnly.Open(file, FileShare.ReadWrite).Dispose(); // SQLite would let everybody read it
            }

            if (FileRights.FaultOf(file, $"{file}-wal", $"{file}-shm") is { } fault)
            {
                throw new StoreRefusedException(fault); // SQLite would open it for reading
            }

            connection = Connect(file);
            Check(file, connection, mustExist);
            var writer = new SqliteSession(connection);
            Update(writer, connection);
            if (IsConverting(connection))
            {
                await new SqliteConversion(writer).RunAsync(cancellationToken).ConfigureAwait(false);
            }

            return (writer, new SqliteSession(Connect(file)), new SqliteSession(Connect(file)));
        }
        catch (Exception fault)
        {
            connection?.Dispose();
            if (fault is SqliteException { SqliteErrorCode: raw.SQLITE_BUSY or raw.SQLITE_LOCKED } busy)
            {
                throw SqliteFaults.Explain(busy); // another process is just opening it, too
            }

            if (fault is SqliteException or IOException or UnauthorizedAccessException)
            {
                throw new StoreRefusedException(Explain(file, fault), fault);
            }

            throw;
        }
    }

    /// <summary>Opens a further connection to a file that is open.</summary>
    public static SqliteConnection Connect(string file)
    {
        var connection = new SqliteConnection(new SqliteConnectionStringBuilder
        {
            DataSource = file,
            DefaultTimeout = 1, // in seconds: how long to wait for another program, such as sqlite3, that holds the file
            Pooling = false,
        }.ConnectionString);
        connection.Open();
        return connection;
    }

    private static void Check(string file, SqliteConnection connection, bool mustExist)
    {
        // In this order: another process may be making the tables, and sets the id with them.
        if (Read(connection, "select count(*) from sqlite_schema") > 0
            && Read(connection, "pragma application_id") != SqliteSchema.ApplicationId)
        {
            throw new StoreRefusedException(
                $"{file} is the database of another application. Set mesh.state.directory to a directory that only Mesh uses.");
        }

        var version = Read(connection, "pragma user_version");
        if (version > SqliteSchema.Version && Read(connection, "select oldest from mesh_schema") is var oldest
            && oldest > SqliteSchema.Version)
        {
            throw new StoreRefusedException(
                $"{file} has version {version} of Mesh's tables, which requires support for version {oldest} or later. This release "
                + $"supports version {SqliteSchema.Version}. Upgrade Mesh.");
        }

        if (mustExist && version > 0 && (UpgradeGuard.Applies(version) || IsConverting(connection)))
        {
            throw UpgradeGuard.CreateNotUpgraded();
        }
    }

    private static bool IsConverting(SqliteConnection connection) => Read(connection, "select count(conversion) from mesh_schema") > 0;

    private static void Update(SqliteSession session, SqliteConnection connection)
    {
        session.ExecuteOnce("pragma fullfsync = on"); // on macOS a plain fsync leaves the data in the drive's cache; no effect elsewhere
        session.ExecuteOnce("pragma journal_mode = wal");
        var version = Read(connection, "pragma user_version");
        if (UpgradeGuard.Applies(version))
        {
            SqliteUpgradeGuard.BeginExclusive(session, connection);
            ApplySteps(session, connection);
            session.ExecuteOnce("pragma locking_mode = normal; commit");
        }
        else if (version < SqliteSchema.Version)
        {
            session.ExecuteOnce("begin immediate");
            ApplySteps(session, connection);
            session.ExecuteOnce("commit");
        }

        if (Read(connection, SqliteCollectionSchema.Exists) == 0)
        {
            session.ExecuteOnce($"begin immediate; {SqliteCollectionSchema.Create} commit");
        }

        session.ExecuteOnce(SqliteInbox.CreateIfMissing);
        session.ExecuteOnce(SqliteMessageSchema.CreateJobEnd);
        Repair(session, connection);
    }

    /// <summary>Runs the missing steps in the caller's transaction. Another process may have run them before that transaction began.</summary>
    private static void ApplySteps(SqliteSession session, SqliteConnection connection)
    {
        for (var version = Read(connection, "pragma user_version"); version < SqliteSchema.Version; version++)
        {
            session.ExecuteOnce($"""
                {SqliteSchema.Steps[version]}
                pragma application_id = {SqliteSchema.ApplicationId};
                pragma user_version = {version + 1};
                """);
        }
    }

    /// <summary>Restores the objects that hold no data of their own. Takes no write lock if nothing is missing.</summary>
    private static void Repair(SqliteSession session, SqliteConnection connection)
    {
        session.ExecuteOnce(SqliteRepairs.CreateMissingIndexes);
        if (Read(connection, SqliteRepairs.AreViewsCurrent) == 0)
        {
            session.ExecuteOnce($"begin immediate; {SqliteRepairs.ReplaceViews} commit");
        }

        if (Read(connection, SqliteCollectionSchema.HasUntracked) == 1)
        {
            session.ExecuteOnce(SqliteCollectionSchema.DropUntracked);
        }
    }

    private static long Read(SqliteConnection connection, string sql)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        return (long)command.ExecuteScalar()!;
    }

    private static string Explain(string file, Exception fault) => fault is SqliteException { SqliteErrorCode: NotADatabase }
        ? $"{file} is not an SQLite database. Restore it from a backup, or move it away so that Mesh creates an empty database."
        : $"Cannot open the state file {file}: {fault.Message} Set mesh.state.directory to another directory.";
}
