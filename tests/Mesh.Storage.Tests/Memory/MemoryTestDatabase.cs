using Mesh.Storage.Memory;
using Mesh.Storage.Sqlite;
using Mesh.Storage.Tests.Support;
using Microsoft.Data.Sqlite;

namespace Mesh.Storage.Tests.Memory;

internal sealed class MemoryTestDatabase : TestDatabase
{
    private MemoryDatabase? _database;
    private BreakableDatabase? _connection;
    private Safeguards _safeguards = Safeguards.All;

    public override bool IsShared => false;

    public override IStateDatabase Connect()
    {
        _database = new(_safeguards) { Tables = _database?.Tables ?? new() };
        return _connection = new(_database);
    }

    public override bool TrySetSafeguards(Safeguards safeguards)
    {
        _safeguards = safeguards;
        return true;
    }

    public override Task PrepareAsync() => Task.CompletedTask;

    /// <summary>Runs a query on a copy of the tables in SQLite: what it writes is lost.</summary>
    public override async Task<object?> QueryAsync(string sql)
    {
        await using var connection = new SqliteConnection("Data Source=:memory:;Pooling=false");
        await connection.OpenAsync();
        using var session = new SqliteSession(connection);
        session.ExecuteOnce($"create table mesh_state (service, key, claim, version, shape, state, reminders, wake); {SqliteMessageSchema.CreateTable}");

        foreach (var (key, row) in _database!.Tables.AllRows)
        {
            var stored = row.Stored;
            session.Execute(
                "insert into mesh_state (service, key, claim, version, shape, state, reminders, wake) "
                + "values ($0, $1, $2, $3, $4, cast($5 as text), cast($6 as text), $7)",
                key.Service, key.Key, row.Claim, stored.Version, stored.Shape, stored.State, stored.Reminders, stored.Wake?.ToUnixTimeMilliseconds());
        }

        foreach (var (key, message) in _database.Tables.AllMail)
        {
            session.Execute(
                "insert into mesh_message (seq, service, key, state, method, args) values ($0, $1, $2, $3, $4, cast($5 as text))",
                message.Seq, key.Service, key.Key, RowSql.ToText(message.State), message.Method, message.Body);
        }

        await using var query = connection.CreateCommand();
        query.CommandText = sql;
        return await query.ExecuteScalarAsync();
    }

    public override Task<IAsyncDisposable> BlockAsync()
    {
        var free = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _connection!.Before = () => free.Task;
        return Task.FromResult<IAsyncDisposable>(new Block(free));
    }

    public override ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private sealed class Block(TaskCompletionSource free) : IAsyncDisposable
    {
        public ValueTask DisposeAsync()
        {
            free.SetResult();
            return ValueTask.CompletedTask;
        }
    }
}
