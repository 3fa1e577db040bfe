using Npgsql;
using NpgsqlTypes;

namespace Mesh.Storage.Postgres;

/// <summary>Inserts messages into the view <c>mesh_outbox</c> on an application's connection, and explains the view's errors.</summary>
internal static class PostgresOutbox
{
    /// <summary>Inserts messages that have IDs, in their order.</summary>
    public static async Task InsertAsync(
        NpgsqlTransaction transaction, OutboxAddress outbox, IReadOnlyList<OutgoingMessage> messages, CancellationToken cancellationToken)
    {
        const string Columns = "id, service, key, method, args, kind, state, name, due, envelope";
        var sql = $"""
            insert into {outbox.Schema}.{PostgresInboxSchema.View} (database_id, {Columns})
            select $1, {Columns} from unnest($2, $3, $4, $5, $6, $7, $8, $9, $10, $11) with ordinality as o({Columns}, nth) order by o.nth
            """;
        await using var command = new NpgsqlCommand(sql, transaction.Connection, transaction);
        command.Parameters.Add(new NpgsqlParameter<Guid> { TypedValue = outbox.DatabaseId });
        CommitArrays.Add(command.Parameters, NpgsqlDbType.Uuid, messages, message => message.Id);
        CommitArrays.Add(command.Parameters, NpgsqlDbType.Text, messages, message => message.To.Service);
        CommitArrays.Add(command.Parameters, NpgsqlDbType.Text, messages, message => message.To.Key);
        CommitArrays.Add(command.Parameters, NpgsqlDbType.Text, messages, message => message.Method);
        CommitArrays.Add(command.Parameters, NpgsqlDbType.Json, messages, message => message.Body);
        CommitArrays.Add(command.Parameters, NpgsqlDbType.Text, messages, message => RowSql.ToText(message.Kind));
        CommitArrays.Add(command.Parameters, NpgsqlDbType.Text, messages, message => RowSql.ToText(message.State));
        CommitArrays.Add(command.Parameters, NpgsqlDbType.Text, messages, message => message.Label);
        CommitArrays.Add(command.Parameters, NpgsqlDbType.TimestampTz, messages, message => message.Due?.UtcDateTime);
        CommitArrays.Add(command.Parameters, NpgsqlDbType.Json, messages, message => message.Envelope);
        await command.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns a message with a remedy if the view has caused an error; otherwise null.</summary>
    public static string? Explain(PostgresException error, OutboxAddress outbox)
    {
        const string Failed = "Failed to store messages with the transaction";
        const string SameDatabase = "Connect to the database that this node uses as its store";
        var view = $"{outbox.Schema}.{PostgresInboxSchema.View}";

        // The text is in the server's language, but contains the object's name.
        var namesView = error.MessageText.Contains(PostgresInboxSchema.View, StringComparison.Ordinal);
        var namesSchema = $"{error.MessageText.Replace('"', ' ')} ".Contains($" {outbox.Schema.Trim('"')} ", StringComparison.Ordinal);
        return error.SqlState switch
        {
            PostgresErrorCodes.UniqueViolation when error.TableName == PostgresInboxSchema.Table =>
                "The messages are already stored: an earlier attempt of this transaction was committed with all of its changes, probably "
                + "before its connection was lost. This attempt has stored nothing. Do not make the changes again.",
            PostgresErrorCodes.NotNullViolation when error.TableName == PostgresInboxSchema.Table =>
                $"{Failed}: {view} belongs to the store of another Mesh cluster. {SameDatabase}. {PostgresFaults.ResetAdvice}.",
            PostgresErrorCodes.UndefinedTable when namesView =>
                $"{Failed}: the connection's database has no view {view}. {SameDatabase}. If it is that database, the view was not "
                + $"created. {PostgresFaults.ScriptAdvice}.",
            PostgresErrorCodes.InsufficientPrivilege when namesView || namesSchema =>
                $"{Failed}: {error.MessageText}. As the owner, run: grant usage on schema {outbox.Schema} to ROLE; "
                + $"grant insert on {view} to ROLE;",
            _ => null,
        };
    }
}
