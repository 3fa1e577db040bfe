using System.Collections.Concurrent;
using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>Npgsql sends a cancellation synchronously, so no thread of the pool may send it.</summary>
[Collection(PostgresTests.Name)]
public sealed class PostgresCancellationTests(PostgresServer server) : StoreTest(new PostgresTestDatabase(server))
{
    private PostgresTestDatabase Postgres => (PostgresTestDatabase)Beside;

    [StoreFact]
    public Task Statement_PassesItsOwnLimit_IsCanceledOutsideThePool() => AssertCanceledOutsideThePoolAsync(
        "Command Timeout=30", connections => connections.RunAsync("select pg_sleep(60)", _ => { }, rows => rows.ReadAsync(), seconds: 1));

    [StoreFact]
    public Task Statement_IsOverdue_IsCanceledOutsideThePool() => AssertCanceledOutsideThePoolAsync(
        "Command Timeout=1", connections => connections.RunAsync("select pg_sleep(60)", _ => { }, rows => rows.ReadAsync()));

    [StoreFact]
    public Task Ping_TokenIsCanceled_IsCanceledOutsideThePool() => AssertCanceledOutsideThePoolAsync("Command Timeout=30", async connections =>
    {
        await Beside.QueryAsync("""
            create function stall() returns trigger language plpgsql as $$ begin perform pg_sleep(60); return null; end $$;
            create trigger stall after update on mesh_state execute function stall()
            """);
        await connections.ReserveAsync(default);
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(1));
        await connections.PingAsync(timeout.Token);
    });

    [StoreFact]
    public async Task Statement_PreparationGetsNoAnswer_IsCanceledByMesh()
    {
        await using var connections = new PostgresConnections($"{Postgres.ConnectionString};Command Timeout=1");
        await using var session = await connections.OpenAsync(default);
        await PostgresMigration.ExecuteAsync(session.Connection, "set lock_timeout = 0; set statement_timeout = 0");
        await using var locked = await Postgres.BlockAsync("lock table mesh_state");

        var failure = await Assert.ThrowsAsync<NpgsqlException>(
            () => session.RunAsync("select from mesh_state", _ => { }, rows => rows.ReadAsync(), seconds: 0));

        Assert.Equal("no answer in 1 s", failure.Message);
    }

    private async Task AssertCanceledOutsideThePoolAsync(string settings, Func<PostgresConnections, Task> run)
    {
        using var log = new CancellationLog();
        await using var source = new NpgsqlDataSourceBuilder($"{Postgres.ConnectionString};{settings}").UseLoggerFactory(log).Build();
        await using var connections = new PostgresConnections("", new PostgresAccess { DataSource = source });

        await Assert.ThrowsAsync<DatabaseException>(() => run(connections));

        Assert.False(Assert.Single(log.WasOnPool));
    }

    /// <summary>Npgsql logs a cancellation on the thread that sends it.</summary>
    private sealed class CancellationLog : ILoggerFactory, ILogger
    {
        public ConcurrentQueue<bool> WasOnPool { get; } = new();

        public ILogger CreateLogger(string categoryName) => this;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (eventId.Id == NpgsqlEventId.CancellingCommand)
            {
                WasOnPool.Enqueue(Thread.CurrentThread.IsThreadPoolThread);
            }
        }

        public void Dispose() => WasOnPool.Clear();
    }
}
