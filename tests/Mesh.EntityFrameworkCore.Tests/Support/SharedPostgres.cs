using Npgsql;

namespace Mesh.EntityFrameworkCore.Tests.Support;

/// <summary>A PostgreSQL server for the tests of one class. Each test creates its own database on it.</summary>
public sealed class SharedPostgres : IAsyncLifetime
{
    private int _databases;

    public PostgresServer Server { get; } = new();

    /// <summary>Creates an empty database, and returns the connection string of its owner.</summary>
    public async Task<string> CreateDatabaseAsync()
    {
        var name = $"test{Interlocked.Increment(ref _databases)}";
        await using var connection = new NpgsqlConnection($"{Server.ConnectionTo("public")};Pooling=false");
        await connection.OpenAsync();
        await using var command = new NpgsqlCommand($"create database {name}", connection);
        await command.ExecuteNonQueryAsync();
        return $"Host={Server.SocketDirectory};Database={name};Username=mesh";
    }

    public Task InitializeAsync() => Server.InitializeAsync();

    public Task DisposeAsync() => Server.DisposeAsync();
}
