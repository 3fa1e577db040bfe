using System.Globalization;
using Npgsql;
using NpgsqlTypes;

namespace Mesh.Storage.Postgres;

/// <summary>The statements that read the rows of keys for callers on any node.</summary>
/// <remarks>
/// Each statement returns at least one row, so that it fails on a standby, and reports a synchronous standby even if no key has a row.
/// The statements write nothing.
/// </remarks>
internal static class PostgresRowReads
{
    private const int FitsColumn = 6;
    private const int StandbyColumn = 7;

    /// <summary>Reads the row of one key, whose parameters are values instead of arrays.</summary>
    public static readonly string ReadOne = Select("1::bigint", "mesh_state s", "s.service = $1 and s.key = $2");

    /// <remarks>See <see cref="PostgresStatements.Commit"/> for <c>= any (array[…])</c>.</remarks>
    public static readonly string ReadMany = Select(
        "i.n", "unnest($1, $2) with ordinality as i(service, key, n), mesh_state s", "s.service = any (array[i.service]) and s.key = i.key");

    public static SqlStatement<IReadOnlyList<RowRead>> Create(IReadOnlyList<DurableKey> keys) =>
        new(keys.Count == 1 ? ReadOne : ReadMany, parameters => AddKeys(parameters, keys), rows => ReadAsync(rows, keys.Count));

    /// <remarks><c>offset 0</c> makes PostgreSQL compute the size once. <c>pg_column_size</c> would return the compressed size.</remarks>
    private static string Select(string place, string source, string condition) => string.Create(CultureInfo.InvariantCulture, $"""
        select r.n, r.version, r.shape, case when r.fits then r.state end, case when r.fits then r.reminders end, r.wake, r.fits,
               {PostgresStatements.AwaitsStandby}, {PostgresStatements.FailsOnStandby}
          from (select) one left join (
            select {place} as n, s.version, s.shape, s.state, s.reminders, s.wake,
                   coalesce(octet_length(s.state::text), 0) + coalesce(octet_length(s.reminders::text), 0) <= {RowRead.MaxBytes} as fits
              from {source} where {condition} offset 0
          ) r on true
        """);

    private static void AddKeys(NpgsqlParameterCollection parameters, IReadOnlyList<DurableKey> keys)
    {
        if (keys is [var only])
        {
            parameters.Add(new NpgsqlParameter<string> { TypedValue = only.Service });
            parameters.Add(new NpgsqlParameter<string> { TypedValue = only.Key });
            return;
        }

        CommitArrays.Add(parameters, NpgsqlDbType.Text, keys, key => key.Service);
        CommitArrays.Add(parameters, NpgsqlDbType.Text, keys, key => key.Key);
    }

    private static async Task<IReadOnlyList<RowRead>> ReadAsync(NpgsqlDataReader rows, int count)
    {
        var results = new RowRead[count];
        Array.Fill(results, RowRead.From(null));
        var hasStandby = false;
        while (await rows.ReadAsync().ConfigureAwait(false))
        {
            if (!rows.IsDBNull(0))
            {
                var place = rows.GetInt64(0) - 1;
                var stored = PostgresDatabase.ReadState(rows, 1);
                results[place] = rows.GetBoolean(FitsColumn) ? new(RowReadOutcome.Read, stored) : new(RowReadOutcome.TooLarge);
            }

            hasStandby = rows.GetBoolean(StandbyColumn);
        }

        if (hasStandby)
        {
            Array.Fill(results, new(RowReadOutcome.SynchronousStandby));
        }

        return results;
    }
}
