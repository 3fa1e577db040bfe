using System.Text.Json;
using Mesh.Benchmarks.Contenders.Typed;
using Npgsql;
using NpgsqlTypes;

namespace Mesh.Benchmarks.Contenders.Postgres;

/// <summary>A connection with its prepared statement. Used by one request at a time.</summary>
internal sealed class PreparedStatement : IAsyncDisposable
{
    private static readonly byte[] State = JsonSerializer.SerializeToUtf8Bytes(Order.Sample, JsonSerializerOptions.Web);

    /// <summary>The size of what is stored.</summary>
    internal static int StateBytes => State.Length;

    private readonly NpgsqlConnection _connection;
    private readonly NpgsqlCommand _command;
    private readonly bool _reads;
    private readonly NpgsqlParameter<string> _key = new() { TypedValue = string.Empty };

    private PreparedStatement(NpgsqlConnection connection, bool reads)
    {
        (_connection, _reads) = (connection, reads);
        _command = reads
            ? new NpgsqlCommand("select state from orders where key = $1", connection) { Parameters = { _key } }
            : new NpgsqlCommand("update orders set version = version + 1, state = $1 where key = $2", connection)
            {
                Parameters = { new NpgsqlParameter<byte[]> { TypedValue = State, NpgsqlDbType = NpgsqlDbType.Json }, _key },
            };
    }

    /// <summary>Adds a row for each key.</summary>
    internal static async Task InsertAsync(string connectionString, IEnumerable<string> keys, CancellationToken cancellation)
    {
        await using var connection = new NpgsqlConnection(connectionString);
        await connection.OpenAsync(cancellation);
        await using var command = new NpgsqlCommand("insert into orders select key, 0, $2 from unnest($1) as key", connection)
        {
            Parameters =
            {
                new NpgsqlParameter<string[]> { TypedValue = [.. keys] },
                new NpgsqlParameter<byte[]> { TypedValue = State, NpgsqlDbType = NpgsqlDbType.Json },
            },
        };
        await command.ExecuteNonQueryAsync(cancellation);
    }

    internal static async Task<PreparedStatement> OpenAsync(string connectionString, bool reads)
    {
        var statement = new PreparedStatement(new NpgsqlConnection(connectionString), reads);
        await statement._connection.OpenAsync();
        await statement._command.PrepareAsync();
        return statement;
    }

    /// <summary>Reads or updates the row of a key. Returns whether there was one.</summary>
    internal async Task<bool> RunAsync(string key)
    {
        _key.TypedValue = key;
        return _reads ? await _command.ExecuteScalarAsync() is string : await _command.ExecuteNonQueryAsync() == 1;
    }

    public async ValueTask DisposeAsync()
    {
        await _command.DisposeAsync();
        await _connection.DisposeAsync();
    }
}
