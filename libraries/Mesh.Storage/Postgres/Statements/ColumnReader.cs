using System.Data.Common;
using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>Reads the columns of a result.</summary>
internal static class ColumnReader
{
    private static readonly DateTimeOffset Epoch = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>
    /// Reads a <c>timestamptz</c> as UTC, from its microseconds. With <c>Npgsql.EnableLegacyTimestampBehavior</c>, Npgsql would convert the
    /// time to the time zone of the process.
    /// </summary>
    public static DateTimeOffset GetTime(this DbDataReader row, int column) => row.GetFieldValue<long>(column) switch
    {
        long.MinValue => DateTimeOffset.MinValue,
        long.MaxValue => DateTimeOffset.MaxValue,
        var microseconds => Epoch.AddTicks(microseconds * TimeSpan.TicksPerMicrosecond),
    };

    public static DateTimeOffset? GetTimeOrNull(this DbDataReader row, int column) => row.IsDBNull(column) ? null : row.GetTime(column);

    public static string? GetTextOrNull(this NpgsqlDataReader row, int column) => row.IsDBNull(column) ? null : row.GetString(column);

    public static byte[]? GetBytesOrNull(this NpgsqlDataReader row, int column) => row.IsDBNull(column) ? null : row.GetFieldValue<byte[]>(column);
}
