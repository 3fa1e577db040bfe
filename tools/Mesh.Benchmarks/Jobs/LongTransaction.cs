using Mesh.Benchmarks.Contenders.Postgres;
using Npgsql;

namespace Mesh.Benchmarks.Jobs;

/// <summary>An open transaction that keeps PostgreSQL from removing dead rows in all databases, until it is disposed of.</summary>
internal sealed class LongTransaction : IDisposable
{
    private readonly NpgsqlConnection _connection = Open();

    internal LongTransaction()
    {
        using var command = new NpgsqlCommand("begin; select txid_current()", _connection);
        command.ExecuteNonQuery();
    }

    /// <summary>Returns the buffers that all databases have read so far. A busy connection reports them once a second.</summary>
    internal static long CountBuffers()
    {
        using var connection = Open();
        using var command = new NpgsqlCommand("select sum(blks_hit + blks_read)::bigint from pg_stat_database", connection);
        return (long)command.ExecuteScalar()!;
    }

    public void Dispose() => _connection.Dispose();

    private static NpgsqlConnection Open()
    {
        var connection = new NpgsqlConnection($"{BenchmarkServer.Address};Database=postgres;Pooling=false");
        connection.Open();
        return connection;
    }
}
