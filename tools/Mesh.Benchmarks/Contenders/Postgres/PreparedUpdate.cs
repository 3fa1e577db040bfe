using System.Text.Json;
using Mesh.Benchmarks.Contenders.Typed;
using Npgsql;
using NpgsqlTypes;

namespace Mesh.Benchmarks.Contenders.Postgres;

/// <summary>A connection with its prepared statement. Used by one request at a time.</summary>
internal sealed class PreparedUpdate : IAsyncDisposable
{
    private static readonly byte[] State = JsonSerializer.SerializeToUtf8Bytes(Order.Sample, JsonSerializerOptions.Web);

    /// <summary>The size of what is stored.</summary>
    internal static int StateBytes => State.Length;

    private readonly NpgsqlConnection _connection;
    private readonly NpgsqlCommand _command;
    private readonly NpgsqlParameter<string> _key = new() { TypedValue = string.Empty };

    private PreparedUpdate(NpgsqlConnection connection)
    {
        _connection = connection;
        _command = new NpgsqlCommand("update orders set version = version + 1, state = $1 where key = $2", connection)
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

    internal static async Task<PreparedUpdate> OpenAsync(string connectionString)
    {
        var update = new PreparedUpdate(new NpgsqlConnection(connectionString));
        await update._connection.OpenAsync();
        await update._command.PrepareAsync();
        return update;
    }

    /// <summary>Updates the row of a key, and commits. Returns whether there was one.</summary>
    internal async Task<bool> RunAsync(string key)
    {
        _key.TypedValue = key;
        return await _command.ExecuteNonQueryAsync() == 1;
    }

    public async ValueTask DisposeAsync()
    {
        await _command.DisposeAsync();
        await _connection.DisposeAsync();
    }
}
