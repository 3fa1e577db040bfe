using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>What a failure of PostgreSQL means for what was to be stored.</summary>
internal static class PostgresFaults
{
    /// <summary>The remedy for a missing privilege, replica identity or optional table.</summary>
    public const string ScriptAdvice =
        "As the owner of the tables, run the SQL that `Mesh.Node --state-schema` prints, and grant the privileges that it lists";

    public const string NoCollectionTables = $"the tables for collections and indexes are missing, or the role has no access to them. {ScriptAdvice}";

    public const string ResetAdvice = "If a test has emptied or dropped the table mesh_schema, call ResetMeshAsync";

    public const string EmptySchemaAdvice =
        "The table mesh_schema is empty, for example after a reset by Respawn. In a test, call ResetMeshAsync, or exclude that table from "
        + "the reset. Otherwise, restore the database from a backup";

    private const string RecoveryAdvice =
        "Restore the database from a backup. To start with an empty database instead, stop all nodes, and then start them again";

    private const int OldestServer = 12; // `materialized`, and plan_cache_mode

    /// <summary>Says what is wrong with the version of a server, or returns null.</summary>
    public static string? OfVersion(Version server) =>
        server.Major < OldestServer ? $"The server is PostgreSQL {server}; Mesh needs version {OldestServer} or later." : null;

    /// <summary>The server was asked, and failed or did not answer.</summary>
    /// <param name="failure">What Npgsql has thrown.</param>
    /// <param name="isConnectionOpen">
    /// Whether the connection has survived the error. If it has not, the error may come from a pooler, after the server has committed.
    /// </param>
    public static DatabaseException Explain(Exception failure, bool isConnectionOpen)
    {
        if (failure is not PostgresException { InvariantSeverity: "ERROR" } error)
        {
            var summary = isConnectionOpen ? "the statement has failed in Npgsql" : "the connection to PostgreSQL was lost";
            return new(DatabaseFault.InDoubt, $"{summary}: {Words(failure)}", failure);
        }

        // Npgsql closes the connection after "disk full". Only the server sends that error, and it has rolled the transaction back.
        var fault = isConnectionOpen || error.SqlState == PostgresErrorCodes.DiskFull ? Judge(error.SqlState) : DatabaseFault.InDoubt;
        return new(fault, $"PostgreSQL returned an error: {Words(error)}{Advice(error)}", error);
    }

    /// <summary>The server took too long, and has rolled back the statement after its cancellation.</summary>
    public static DatabaseException Cancelled(Exception failure) =>
        new(DatabaseFault.Delayed, "PostgreSQL did not answer in time", failure);

    /// <summary>A pipeline failed during or after the commit of its first statement.</summary>
    public static DatabaseException PipelineFailed(Exception failure) =>
        new(DatabaseFault.InDoubt, $"PostgreSQL failed during a commit, or while reading messages after it: {Words(failure)}", failure);

    /// <summary>No connection could be made.</summary>
    public static DatabaseException ExplainConnecting(Exception failure)
    {
        if (failure.InnerException is DatabaseException known)
        {
            return known;
        }

        var summary = failure is PostgresException ? "PostgreSQL refused the connection" : "PostgreSQL is unreachable";
        return new(DatabaseFault.NotReached, $"{summary}: {Words(failure)}", failure);
    }

    /// <summary>An attempt to connect has timed out while it was waiting for the application's password provider.</summary>
    public static NpgsqlException PasswordPending()
    {
        const string Reason = "the password provider has not returned a password yet";
        return new(Reason, new DatabaseException(DatabaseFault.NotReached, Reason, new TimeoutException()));
    }

    /// <summary>Whether the cause of an exception is that the server has no such database.</summary>
    public static bool IsDatabaseMissing(Exception exception) =>
        exception.GetBaseException() is PostgresException { SqlState: PostgresErrorCodes.InvalidCatalogName };

    /// <summary>Whether the cause of an exception is that the database, a table or the row of <c>mesh_schema</c> is gone.</summary>
    public static bool IsStoreMissing(Exception exception) => exception.GetBaseException() switch
    {
        PostgresException { SqlState: PostgresErrorCodes.InvalidCatalogName or PostgresErrorCodes.UndefinedTable } => true,
        PostgresException { SqlState: PostgresErrorCodes.CheckViolation } error =>
            error.MessageText.Contains("mesh_reply", StringComparison.Ordinal),
        var cause => cause is DatabaseException { IsRecreated: true },
    };

    /// <summary>Whether a connection was refused because the server allows no more.</summary>
    public static bool IsFull(DatabaseException fault) =>
        fault.InnerException is PostgresException { SqlState: PostgresErrorCodes.TooManyConnections };

    /// <summary>
    /// Whether a failure is caused by a lock, a lost connection, a lack of resources or a failover, and not by the statement itself.
    /// </summary>
    public static bool IsTransient(DatabaseException exception) =>
        exception.Fault is DatabaseFault.Delayed or DatabaseFault.InDoubt
        || exception.InnerException is not PostgresException error
        || error.IsTransient
        || error.SqlState == PostgresErrorCodes.ReadOnlySqlTransaction;

    /// <summary>Says why none of the servers is of use.</summary>
    public static Exception OfServers(IReadOnlyList<Exception> failures)
    {
        var reasons = failures.Select(Reason).ToList();

        // The server is suitable, apart from this error.
        return reasons.Find(reason => reason is PostgresException or { InnerException: DatabaseException })
            ?? (reasons.Count == 1 ? reasons[0] : new NpgsqlException(string.Join("; ", reasons.Select(Words).Distinct())));
    }

    /// <summary>Whether an exception is about a file. Those of connections have a cause, or say that the stream has ended.</summary>
    private static bool IsOfFile(Exception fault) =>
        fault is UnauthorizedAccessException or (IOException { InnerException: null } and not EndOfStreamException);

    /// <summary>Unwraps the cause from Npgsql's exception, which has one or two, since it may ask a server twice.</summary>
    private static Exception Reason(Exception failure) => failure switch
    {
        NpgsqlException { InnerException: AggregateException { InnerExceptions: [.., var denied] } } when IsOfFile(denied) =>
            // The password file may belong to another user.
            new NpgsqlException("a file that is named in the connection string cannot be read", denied),
        NpgsqlException { InnerException: AggregateException { InnerExceptions: [.., var reason] } } => reason,
        NpgsqlException { Message: "No suitable host was found." } =>
            new NpgsqlException("the server is not the primary, or another attempt to connect has just failed"),
        _ => failure,
    };

    /// <summary>A check was canceled, and PostgreSQL has given no reason for the delay.</summary>
    public static DatabaseException CheckTimedOut() => new(DatabaseFault.Delayed, "a test write to PostgreSQL did not finish in time");

    /// <summary>Commits are carried out, and wait for a standby.</summary>
    public static DatabaseException NoStandby() =>
        new(DatabaseFault.Delayed, "commits are waiting for a standby that is not responding. Check the standby, and "
            + "synchronous_standby_names in PostgreSQL");

    /// <summary>The database has another id than when it was opened, or none.</summary>
    public static DatabaseException Recreated(DatabaseId known) => new(
        DatabaseFault.NotReached,
        $"the database {known.Name} was re-created, and no longer contains the stored data. {RecoveryAdvice}. {ResetAdvice}")
    {
        IsRecreated = true,
    };

    /// <summary>Says what operators have to do where the error alone doesn't.</summary>
    private static string Advice(PostgresException error) => error.SqlState switch
    {
        // The row of mesh_schema selects the partition of a reply.
        PostgresErrorCodes.CheckViolation when error.MessageText.Contains("mesh_reply", StringComparison.Ordinal) =>
            $". {EmptySchemaAdvice}",
        PostgresErrorCodes.UndefinedTable => $". Mesh's tables are missing. {RecoveryAdvice}. {ResetAdvice}",
        PostgresErrorCodes.InsufficientPrivilege or PostgresErrorCodes.ObjectNotInPrerequisiteState
            or PostgresErrorCodes.UndefinedFunction => $". {ScriptAdvice}",
        PostgresErrorCodes.DiskFull => ". Free disk space on the database server, or enlarge its disk",
        _ => "",
    };

    /// <summary>
    /// Whether a notice says that the transaction took place, and that its wait for a standby was ended: a failover may lose it.
    /// </summary>
    // By routine, since the text is in the server's language.
    public static bool EndsWaitForStandby(PostgresNotice notice) => notice.Routine == "SyncRepWaitForLSN";

    /// <summary>The server stopped waiting for a standby.</summary>
    public static DatabaseException Unconfirmed() =>
        new(DatabaseFault.InDoubt, "PostgreSQL stopped waiting for a standby to confirm the commit, so a failover may lose the commit");

    /// <summary>Classifies an error that did not come with a lost connection.</summary>
    private static DatabaseFault Judge(string state) => state switch
    {
        PostgresErrorCodes.LockNotAvailable or PostgresErrorCodes.QueryCanceled or PostgresErrorCodes.DeadlockDetected
            or PostgresErrorCodes.SerializationFailure => DatabaseFault.Delayed,
        PostgresErrorCodes.StatementCompletionUnknown => DatabaseFault.InDoubt,
        _ => state[..2] switch
        {
            "08" => DatabaseFault.InDoubt, // a pooler has lost its connection to the server
            "22" or "23" or "54" => DatabaseFault.Refused, // invalid data, a broken constraint, a limit
            _ => DatabaseFault.NotReached, // disk full, read-only, no permission: succeeds once an operator has fixed it
        },
    };

    private static string Words(Exception failure) => failure is PostgresException error ? $"{error.MessageText} ({error.SqlState})"
        : failure is OperationCanceledException ? "the server did not answer in time"
        : failure.InnerException is { } inner ? $"{failure.Message} ({inner.Message})"
        : failure.Message;
}
