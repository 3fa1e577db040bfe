using System.Collections.Concurrent;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.EntityFrameworkCore.Update;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Outbox;

/// <summary>Knows the tables in which a trigger or a rule can skip an insert. The first insert into a table asks the database. Thread-safe.</summary>
/// <remarks>EF Core finds a skipped row only after the command, so a transaction must then take the row's messages back.</remarks>
internal sealed class SkippingTables(ISqlGenerationHelper sql)
{
    /// <summary>The three bits of <c>tgtype</c> mean "for each row", "before" and "insert". Views and foreign tables can skip a row too.</summary>
    private const string Query = """
        select exists (
          select from pg_catalog.pg_class c
           where (c.oid = to_regclass($1) or c.oid in (select relid from pg_partition_tree(to_regclass($1))))
             and (c.relkind not in ('r', 'p') or c.relhasrules
                  or exists (select from pg_catalog.pg_trigger t where t.tgrelid = c.oid and t.tgtype & 7 = 7)))
        """;

    private readonly ConcurrentDictionary<(string? Database, string? Schema, string Table), bool> _canSkip = new();

    /// <param name="connection">An open connection.</param>
    /// <param name="insert">The insert.</param>
    /// <param name="isAsync">Whether the save is asynchronous.</param>
    /// <param name="cancellationToken">Cancels the query.</param>
    public async ValueTask<bool> CanSkipAsync(
        IRelationalConnection connection, IReadOnlyModificationCommand insert, bool isAsync, CancellationToken cancellationToken)
    {
        var key = (connection.DbConnection.ConnectionString, insert.Schema, insert.TableName);
        if (_canSkip.TryGetValue(key, out var canSkip))
        {
            return canSkip;
        }

        using var command = connection.DbConnection.CreateCommand();
        command.CommandText = Query;
        command.Parameters.Add(new NpgsqlParameter<string> { TypedValue = sql.DelimitIdentifier(insert.TableName, insert.Schema) });
        try
        {
            var answer = isAsync ? await command.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false) : command.ExecuteScalar();
            return _canSkip[key] = (bool)answer!;
        }
        catch (NpgsqlException exception)
        {
            throw new DbUpdateException(RelationalStrings.UpdateStoreException, exception);
        }
    }

    /// <summary>Called when a row was skipped, for example by a trigger that is newer than the answer.</summary>
    public void OnSkipped(IRelationalConnection connection, IReadOnlyModificationCommand insert) =>
        _canSkip[(connection.DbConnection.ConnectionString, insert.Schema, insert.TableName)] = true;
}
