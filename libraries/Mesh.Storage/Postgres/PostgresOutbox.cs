using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using Npgsql;
using NpgsqlTypes;

namespace Mesh.Storage.Postgres;

/// <summary>Inserts messages into the view <c>mesh_outbox</c> on an application's connection, and explains the view's errors.</summary>
internal static class PostgresOutbox
{
    /// <summary>The name of the result of an appended insert: the number of the row that a <see cref="RunOffer"/> has marked, or null.</summary>
    public const string MarkedColumn = "mesh_marked";

    private const string Columns = "id, service, key, method, args, kind, state, name, due, envelope";

    /// <summary>
    /// The application's session lacks Mesh's planner settings, and a plan for an empty table would later read a whole backlog. These
    /// settings end with the command, which is its own transaction.
    /// </summary>
    private const string UseIndexes = "select set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true);\n";

    /// <summary>Inserts messages that have IDs, in their order.</summary>
    public static async Task InsertAsync(
        NpgsqlTransaction transaction, OutboxAddress outbox, IReadOnlyList<OutgoingMessage> messages, CancellationToken cancellationToken)
    {
        await using var command = new NpgsqlCommand("", transaction.Connection, transaction);
        command.CommandText = CreateInsert(new(command.Parameters, hasNames: false), outbox, messages, offer: null);
        await command.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Appends the insert to a command of EF Core, whose parameters have names.</summary>
    /// <param name="command">The command.</param>
    /// <param name="outbox">The view.</param>
    /// <param name="messages">The messages, with their IDs, in their order.</param>
    /// <param name="offer">Marks the only message of a command that commits by itself; null to mark none.</param>
    public static void Append(DbCommand command, OutboxAddress outbox, IReadOnlyList<OutgoingMessage> messages, RunOffer? offer)
    {
        // An interceptor can have added a comment, or removed the last semicolon.
        var separator = command.CommandText.AsSpan().TrimEnd() is [] or [.., ';'] ? "\n" : "\n;";
        var insert = CreateInsert(new(command.Parameters, hasNames: true), outbox, messages, offer);
        command.CommandText += $"{separator}{(offer?.Mark is RunMark.Take ? UseIndexes : "")}{insert} returning seq as {MarkedColumn};\n";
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
                + $"grant insert, select (seq) on {view} to ROLE;",
            _ => null,
        };
    }

    private static string CreateInsert(Values values, OutboxAddress outbox, IReadOnlyList<OutgoingMessage> messages, RunOffer? offer)
    {
        var insert = $"insert into {outbox.Schema}.{PostgresInboxSchema.View} (database_id, {Columns}";
        var database = values.Add(NpgsqlDbType.Uuid, outbox.DatabaseId);
        var row = string.Join(
            ", ",
            values.Add(NpgsqlDbType.Uuid, messages, static message => message.Id),
            values.Add(NpgsqlDbType.Text, messages, static message => message.To.Service),
            values.Add(NpgsqlDbType.Text, messages, static message => message.To.Key),
            values.Add(NpgsqlDbType.Text, messages, static message => message.Method),
            values.Add(NpgsqlDbType.Json, messages, static message => message.Body),
            values.Add(NpgsqlDbType.Text, messages, static message => RowSql.ToText(message.Kind)),
            values.Add(NpgsqlDbType.Text, messages, static message => RowSql.ToText(message.State)),
            values.Add(NpgsqlDbType.Text, messages, static message => message.Label),
            values.Add(NpgsqlDbType.TimestampTz, messages, static message => message.Due?.UtcDateTime),
            values.Add(NpgsqlDbType.Json, messages, static message => message.Envelope));
        if (messages.Count > 1)
        {
            return $"{insert}) select {database}, {Columns} from unnest({row}) with ordinality as o({Columns}, nth) order by o.nth";
        }

        if (offer is null)
        {
            return $"{insert}) values ({database}, {row})";
        }

        var (columns, mark) = offer.Mark switch
        {
            RunMark.Take take =>
                ("claim, taken_at", $"{values.Add(NpgsqlDbType.Bigint, take.Claim)}, {values.Add(NpgsqlDbType.TimestampTz, take.At.UtcDateTime)}"),
            RunMark.Lease lease => ("lease_until", values.Add(NpgsqlDbType.TimestampTz, lease.Until.UtcDateTime)),
            _ => throw new UnreachableException(),
        };
        return $"{insert}, {columns}) values ({database}, {row}, {mark})";
    }

    /// <summary>Adds parameters to a command, and returns their placeholders.</summary>
    private sealed class Values(DbParameterCollection parameters, bool hasNames)
    {
        private int _count;

        public string Add<T>(NpgsqlDbType type, T value)
        {
            var placeholder = string.Create(CultureInfo.InvariantCulture, $"{(hasNames ? "@mesh" : "$")}{++_count}");
            parameters.Add(new NpgsqlParameter<T>(hasNames ? placeholder : null!, type) { TypedValue = value });
            return placeholder;
        }

        /// <summary>Adds a column of the messages: the value of a single message, and otherwise an array.</summary>
        public string Add<T>(NpgsqlDbType type, IReadOnlyList<OutgoingMessage> messages, Func<OutgoingMessage, T> getValue) =>
            messages is [var only] ? Add(type, getValue(only)) : Add(NpgsqlDbType.Array | type, messages.Select(getValue).ToArray());
    }
}
