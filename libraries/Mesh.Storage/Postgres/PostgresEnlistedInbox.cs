using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>Writes to the inbox on a connection of the application that is enlisted in a <c>TransactionScope</c>.</summary>
internal static class PostgresEnlistedInbox
{
    /// <summary>Returns why the connections of a data source cannot join a scope; null if they can.</summary>
    public static string? Validate(NpgsqlDataSource source) => new NpgsqlConnectionStringBuilder(source.ConnectionString).Enlist
        ? null
        : "the NpgsqlDataSource has Enlist=false, so its connections do not join the scope. Remove that setting";

    /// <summary>Stores the messages of each item whose ID is new, and returns those IDs.</summary>
    /// <exception cref="StoreRefusedException">The connection cannot be used for messages.</exception>
    /// <exception cref="DatabaseException">An ID is known with other methods.</exception>
    public static async Task<IReadOnlySet<Guid>> SendAsync(
        NpgsqlConnection connection, OutboxAddress outbox, IReadOnlyList<InboxItem> items, DateTimeOffset now,
        CancellationToken cancellationToken)
    {
        try
        {
            await CheckServerAsync(connection, outbox, cancellationToken).ConfigureAwait(false);

            // A scope that times out is rolled back on another thread, and a later insert would then commit by itself. The insert takes
            // this lock anyway, but LOCK fails outside a transaction block.
            await using var batch = new NpgsqlBatch(connection);
            batch.BatchCommands.Add(new($"lock table {outbox.Schema}.{PostgresInboxSchema.Table} in row exclusive mode"));
            batch.BatchCommands.Add(new(PostgresInbox.CreateSend($"{outbox.Schema}.", isShared: false, arePlain: false)));
            PostgresInbox.AddParameters(batch.BatchCommands[1].Parameters, items, now, arePlain: false);
            await using var rows = await batch.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
            return await PostgresInbox.ReadIdsAsync(rows).ConfigureAwait(false);
        }
        catch (PostgresException error) when (PostgresInbox.IsReusedId(error))
        {
            throw InboxMethods.CreateRefusal(error);
        }
        catch (PostgresException error) when (error.SqlState is PostgresErrorCodes.UndefinedTable or PostgresErrorCodes.InvalidSchemaName)
        {
            throw new StoreRefusedException(DescribeOtherDatabase(connection), error);
        }
        catch (PostgresException error) when (error.SqlState == PostgresErrorCodes.InsufficientPrivilege)
        {
            var advice = PostgresApplicationTables.PrivilegeAdvice.TrimEnd('.');
            throw new StoreRefusedException($"the role {connection.UserName} cannot use Mesh's tables. {advice}", error);
        }
    }

    private static async Task CheckServerAsync(NpgsqlConnection connection, OutboxAddress outbox, CancellationToken cancellationToken)
    {
        await using var command = new NpgsqlCommand(
            $"select (select id from {outbox.Schema}.mesh_schema), current_setting('max_prepared_transactions')::int", connection);
        await using var row = await command.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        await row.ReadAsync(cancellationToken).ConfigureAwait(false);
        if (row.GetValue(0) as Guid? != outbox.DatabaseId)
        {
            throw new StoreRefusedException(DescribeOtherDatabase(connection));
        }

        // Npgsql does not reveal whether the scope has a second connection, and has no recovery for the two-phase commit that follows.
        if (row.GetInt32(1) > 0)
        {
            throw new StoreRefusedException(
                "the server allows prepared transactions, so a crash could commit the rows without the messages. Set "
                + "max_prepared_transactions to 0");
        }
    }

    private static string DescribeOtherDatabase(NpgsqlConnection connection) =>
        $"the NpgsqlDataSource leads to the database {connection.Database}, which is not this node's store or lacks the inbox. Use one "
        + "database for both";
}
