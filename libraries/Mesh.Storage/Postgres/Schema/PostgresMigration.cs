using System.Net.Sockets;
using Mesh.Storage.Migration;
using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>Makes or updates the tables, one node at a time, while others use them.</summary>
internal static class PostgresMigration
{
    /// <summary>The advisory lock that a node holds while it changes the tables.</summary>
    public const long Lock = 0x4D455348; // MESH

    /// <summary>Several clusters may share a database, each with a schema of its own.</summary>
    private const string Place =
        "select current_database() || case current_schema() when 'public' then '' "
        + "else ', schema ' || coalesce(current_schema()::text, current_setting('search_path')) end"; // null if no such schema exists

    /// <summary>
    /// Queries the catalog. <c>to_regclass</c> would answer from a cache, which misses the tables that another node has created while this
    /// transaction was waiting for <see cref="Lock"/>.
    /// </summary>
    private const string HasTables = """
        select exists (select from pg_class c join pg_namespace n on n.oid = c.relnamespace
                        where c.relname = 'mesh_schema' and n.nspname = any (current_schemas(false)))
        """;

    /// <summary>Returns the search path if none of its schemas can be used; otherwise no row.</summary>
    private const string UnusableSearchPath = "select current_setting('search_path') where current_schema() is null";

    /// <summary>Brings the tables to the version of this build, and returns the id of the database.</summary>
    /// <param name="connections">They lead to the database.</param>
    /// <param name="mustExist">Whether a database without the tables of Mesh 2 is refused.</param>
    /// <param name="cancellation">Gives up.</param>
    /// <exception cref="StoreRefusedException">The tables can't be used or made.</exception>
    /// <exception cref="UpgradePendingException">The tables still belong to Mesh 1.x.</exception>
    /// <exception cref="DatabaseException">The database could not be reached, or its upgrade is not complete yet.</exception>
    public static async Task<DatabaseId?> RunAsync(PostgresConnections connections, bool mustExist, CancellationToken cancellation)
    {
        try
        {
            await using var connection = await connections.ConnectAsync(cancellation).ConfigureAwait(false);
            if (PostgresFaults.OfVersion(connection.PostgreSqlVersion) is { } fault)
            {
                throw new StoreRefusedException(fault);
            }

            var version = await ReadVersionAsync(connection, restoresRow: connections.IsForTest).ConfigureAwait(false);
            if (version == 0 && mustExist)
            {
                throw new StoreRefusedException(
                    $"the database {await NameAsync(connection).ConfigureAwait(false)} does not contain Mesh's tables. Check "
                    + "the connection string (mesh.cluster.postgres or mesh.state.postgres). To create the tables, start a node, or run "
                    + "the SQL that `Mesh.Node --state-schema` prints.");
            }

            if (version == 0 && await ExecuteAsync(connection, UnusableSearchPath).ConfigureAwait(false) is string searchPath)
            {
                throw new DatabaseException(
                    DatabaseFault.NotReached,
                    $"Cannot create Mesh's tables in the database {connection.Database}, because the search path ({searchPath}) has no "
                    + $"schema that exists and that the role {connection.UserName} may use. Mesh does not create schemas. Create the schema "
                    + "and grant the role usage and create on it, or correct the search path of the connection string or of the role.");
            }

            if (version > 0 && !mustExist)
            {
                await PostgresPublicRoles.ThrowIfExposedAsync(connection, areNew: false).ConfigureAwait(false);
            }

            if (UpgradeGuard.Applies(version))
            {
                if (mustExist)
                {
                    throw UpgradeGuard.CreateNotUpgraded();
                }

                await PostgresUpgradeGuard.ThrowIfInUseAsync(connection, cancellation).ConfigureAwait(false);
            }

            // Building an index needs a session of its own. All other changes are one transaction, which also works through a pooler.
            if (version > 0 && version < PostgresSchema.Version && PostgresSchema.IndexesSince(version).Any())
            {
                if (connections.IsPooled)
                {
                    throw new StoreRefusedException(
                        "Mesh's tables have an earlier schema version, and cannot be upgraded through a connection pooler or an "
                        + "NpgsqlDataSource. As the owner of the database, run the SQL that `Mesh.Node --state-schema` prints. "
                        + "Alternatively, start one node with a connection string that leads directly to the server.");
                }

                await PostgresIndexes.MakeAsync(connections.ConnectAsync, [.. PostgresSchema.IndexesSince(version)], cancellation)
                    .ConfigureAwait(false);
            }

            if (version < PostgresSchema.Version)
            {
                await UpdateAsync(connection).ConfigureAwait(false);
            }

            if (await ExecuteAsync(connection, StoreConversion.ReadPosition).ConfigureAwait(false) is string)
            {
                if (mustExist)
                {
                    throw UpgradeGuard.CreateNotUpgraded();
                }

                await new PostgresConversion(connection).RunAsync(cancellation).ConfigureAwait(false);
            }

            return await ExecuteAsync(connection, "select id from mesh_schema").ConfigureAwait(false) is Guid id
                ? new(id, await NameAsync(connection).ConfigureAwait(false))
                : null;
        }
        catch (PostgresException error) when (Explain(error) is { } explanation)
        {
            throw new DatabaseException(DatabaseFault.NotReached, explanation, error); // a job that sets up the database may only be late
        }
        catch (PostgresException error) when (error.InvariantSeverity == "ERROR")
        {
            throw new DatabaseException(DatabaseFault.NotReached, PostgresFaults.Explain(error, isConnectionOpen: true).Message, error);
        }
        catch (Exception failure) when (
            failure is NpgsqlException or TimeoutException or SocketException or IOException or OperationCanceledException)
        {
            throw PostgresFaults.ExplainConnecting(failure);
        }
    }

    /// <summary>Reads the first value of a statement.</summary>
    public static async Task<object?> ExecuteAsync(NpgsqlConnection connection, string sql, bool isUnlimited = false)
    {
        await using var command = new NpgsqlCommand(sql, connection);
        command.CommandTimeout = isUnlimited ? 0 : command.CommandTimeout;
        return await command.ExecuteScalarAsync().ConfigureAwait(false);
    }

    /// <summary>
    /// Changes the tables in one transaction, which may move rows and so has no time limit. It waits briefly for its locks, since all others
    /// wait behind it: a long transaction, such as a backup, lets it fail, and it is tried again.
    /// </summary>
    private static async Task UpdateAsync(NpgsqlConnection connection)
    {
        await using var transaction = await connection.BeginTransactionAsync().ConfigureAwait(false);
        await ExecuteAsync(connection, $"select pg_advisory_xact_lock({Lock})").ConfigureAwait(false);
        var version = await ReadVersionAsync(connection).ConfigureAwait(false); // another node may have been faster
        if (version < PostgresSchema.Version)
        {
            var guard = UpgradeGuard.Applies(version) ? PostgresUpgradeGuard.Sql : "";
            var steps = PostgresSchema.Statements(version, PostgresSchema.Version);
            await ExecuteAsync(connection, $"set local lock_timeout = '200ms'; set local statement_timeout = 0; {guard} {steps}", isUnlimited: true)
                .ConfigureAwait(false);
        }

        if (version == 0)
        {
            await PostgresPublicRoles.ThrowIfExposedAsync(connection, areNew: true).ConfigureAwait(false);
        }

        await transaction.CommitAsync().ConfigureAwait(false);
    }

    private static async Task<string> NameAsync(NpgsqlConnection connection) =>
        $"{await ExecuteAsync(connection, Place).ConfigureAwait(false)} at {connection.Host}:{connection.Port}";

    private static async Task<int> ReadVersionAsync(NpgsqlConnection connection, bool restoresRow = false)
    {
        if (await ExecuteAsync(connection, HasTables).ConfigureAwait(false) is false)
        {
            return 0;
        }

        if (await ExecuteAsync(connection, "select version from mesh_schema").ConfigureAwait(false) is not int version)
        {
            if (!restoresRow)
            {
                throw new StoreRefusedException(
                    $"Cannot open the database {connection.Database}. {PostgresFaults.EmptySchemaAdvice}. "
                    + $"To start without the deleted data, run: {PostgresReset.RestoreSchemaRow};");
            }

            await ExecuteAsync(connection, $"select pg_advisory_xact_lock({Lock}); {PostgresReset.RestoreSchemaRow}").ConfigureAwait(false);
            return await ReadVersionAsync(connection).ConfigureAwait(false);
        }

        if (version > PostgresSchema.Version
            && (int)(await ExecuteAsync(connection, "select oldest from mesh_schema").ConfigureAwait(false))! is var oldest
            && oldest > PostgresSchema.Version)
        {
            throw new StoreRefusedException(
                $"The database {connection.Database} has version {version} of Mesh's tables, which requires support for version {oldest} "
                + $"or later. This release supports version {PostgresSchema.Version}. Upgrade Mesh.");
        }

        return version;
    }

    /// <summary>Says what operators have to do, or returns null if PostgreSQL's own message is enough.</summary>
    private static string? Explain(PostgresException error) => error.SqlState switch
    {
        PostgresErrorCodes.InsufficientPrivilege =>
            $"PostgreSQL returned an error: {error.MessageText}. As the owner of the database, run the SQL that `Mesh.Node --state-schema` "
            + "prints, and grant the privileges that it lists.",
        PostgresErrorCodes.InvalidPassword or PostgresErrorCodes.InvalidAuthorizationSpecification or PostgresErrorCodes.InvalidCatalogName
            or PostgresErrorCodes.InvalidSchemaName =>
            $"PostgreSQL returned an error: {error.MessageText}. Check the connection string.",
        PostgresErrorCodes.LockNotAvailable =>
            $"PostgreSQL returned an error: {error.MessageText}. Another transaction, such as a backup, holds a lock on Mesh's tables. "
            + "Let that transaction end.",
        _ => null,
    };
}
