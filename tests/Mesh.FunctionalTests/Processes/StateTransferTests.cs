using Mesh.FunctionalTests.Inspection;
using Mesh.Node.Cli;
using Mesh.Tests.Support;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.FunctionalTests.Processes;

/// <summary>The way from SQLite to PostgreSQL and back, as <c>docs/operations/backup-and-restore.md</c> has it.</summary>
public sealed class StateTransferTests(PostgresServer postgres) : IClassFixture<PostgresServer>, IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("mesh-state-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [PostgresFact]
    public async Task AllStateGoesFromSqliteToPostgresAndBack()
    {
        var (first, last) = (InSqlite("first"), InSqlite("last"));
        var database = $"mesh.state.postgres = \"{postgres.ConnectionTo("public")}\"";
        await AddAsync(first, 1);

        await MoveAsync(first, "to-postgres", database);
        await AddAsync(database, 2);
        await MoveAsync(database, "to-sqlite", last);
        await AddAsync(last, 3);

        Assert.Equal((1, ""), await RunAsync(last, "--state-import", PathOf("to-sqlite"), error => error.Contains("The store already contains keys, such as ledger/key-0.", StringComparison.Ordinal)));
        Assert.Equal((1, ""), await RunAsync(last, "--state-export", PathOf("to-sqlite"), error => error.Contains("already exists", StringComparison.Ordinal)));
    }

    [PostgresFact]
    public async Task CollectionsMoveWithTheirKeysAndIndexesAreRebuilt()
    {
        const string Copied = "Copied 5 keys, 0 messages and 1503 entries of collections";
        await using var source = Npgsql.NpgsqlDataSource.Create(postgres.ConnectionTo("tickets"));
        await using var create = source.CreateCommand("create schema tickets");
        await create.ExecuteNonQueryAsync();
        string[] stores = [InSqlite("first"), $"mesh.state.postgres = \"{postgres.ConnectionTo("tickets")}\"", InSqlite("last")];
        await UseTicketsAsync(stores[0], async mesh =>
        {
            await TicketService.SeedAsync(mesh);
            await mesh.Get<ITicket>("acme/1").AddNotes(1_500, "n");
            await mesh.Get<ITicket>("acme/1").Tag("🍵 \"hot\"");
            await mesh.Get<ITicket>("only-notes").AddNotes(2, "n");
        });

        for (var step = 1; step < stores.Length; step++)
        {
            Assert.Equal((0, Copied), await RunAsync(stores[step - 1], "--state-export", PathOf($"step-{step}")));
            Assert.Equal((0, Copied), await RunAsync(stores[step], "--state-import", PathOf($"step-{step}")));
            await UseTicketsAsync(stores[step], async mesh =>
            {
                var open = mesh.Query<ITicket, Ticket>().Where(ticket => ticket.Status == TicketStatus.Open && ticket.Cents > 0);
                Assert.Equal(["globex/1", "acme/3", "acme/1"], await open.Select(ticket => ticket.Key).ToListAsync());
                Assert.Equal(1_500, (await mesh.Get<ITicket>("acme/1").Notes()).Count);
                Assert.Equal(["n2", "n1"], (await mesh.Get<ITicket>("only-notes").Notes()).Latest);
            });
        }

        Assert.Equal(File.ReadLines(PathOf("step-1")).Skip(5), File.ReadLines(PathOf("step-2")).Skip(5)); // the entries, which follow the keys
    }

    [PostgresFact]
    public async Task Move_BrokerRedeliversAMessage_TakesEffectOnce()
    {
        await using var source = Npgsql.NpgsqlDataSource.Create(postgres.ConnectionTo("inbox"));
        await using var create = source.CreateCommand("create schema inbox");
        await create.ExecuteNonQueryAsync();
        string[] stores = [InSqlite("first"), $"mesh.state.postgres = \"{postgres.ConnectionTo("inbox")}\"", InSqlite("last")];

        for (var step = 0; step < stores.Length; step++)
        {
            if (step > 0)
            {
                Assert.Equal(0, (await RunAsync(stores[step - 1], "--state-export", PathOf($"step-{step}"))).ExitCode);
                Assert.Equal(0, (await RunAsync(stores[step], "--state-import", PathOf($"step-{step}"))).ExitCode);
            }

            await using var nodes = await LedgerNodes.StartAsync(1, stores[step]);
            await SendAsync(nodes, cents: 100, "deposits/17");
            await SendAsync(nodes, cents: 1, $"last/{step}");
            await Eventually.Async(
                async () => (await nodes.Of("anna").Show()).Cents % 100 == step + 1, () => "the last message", TimeSpan.FromSeconds(30));
            Assert.Equal(101 + step, (await nodes.Of("anna").Show()).Cents);
        }

        static ValueTask SendAsync(LedgerNodes nodes, int cents, string id) => nodes.Services.GetRequiredService<IMesh>().SendAsync(
            messages => messages.To<LedgerNodes.ILedger>("anna").Send(ledger => ledger.Add(cents)), new() { MessageId = id });
    }

    [Fact]
    public async Task Import_StoreOfMesh1_IsRefusedWithoutAnUpgrade()
    {
        var store = InSqlite("old");
        await AddAsync(store, 1);
        await RunAsync(store, "--state-export", PathOf("keys"));
        await ExecuteAsync("pragma user_version = 3");

        var import = await RunAsync(store, "--state-import", PathOf("keys"), error => Mentions.Has(error, "only a node upgrades"));

        Assert.Equal((1, 3L), (import.ExitCode, (long?)await ExecuteAsync("pragma user_version")));

        async Task<object?> ExecuteAsync(string sql)
        {
            await using var connection = new SqliteConnection($"Data Source={Path.Combine(PathOf("old"), "state.db")};Pooling=false");
            await connection.OpenAsync();
            await using var command = new SqliteCommand(sql, connection);
            return await command.ExecuteScalarAsync();
        }
    }

    [PostgresFact]
    public async Task AnExportFromADatabaseWithoutTablesFailsAndCreatesNothing()
    {
        await using var beside = Npgsql.NpgsqlDataSource.Create(postgres.ConnectionTo("other"));
        await using var create = beside.CreateCommand("create schema other");
        var database = $"mesh.state.postgres = \"{postgres.ConnectionTo("other")}\"";

        var withoutSchema = await ExportAsync();
        await create.ExecuteNonQueryAsync();
        var withoutTables = await ExportAsync();

        await using var count = beside.CreateCommand("select count(*) from pg_tables where schemaname = 'other'");
        Assert.Equal((1, 1), (withoutSchema.ExitCode, withoutTables.ExitCode));
        Assert.Equal((0L, false), (await count.ExecuteScalarAsync(), File.Exists(PathOf("none"))));

        Task<(int ExitCode, string Output)> ExportAsync() =>
            RunAsync(database, "--state-export", PathOf("none"), error => error.Contains("schema other", StringComparison.Ordinal));
    }

    [Fact]
    public async Task AFileThatWasCutOffIsRefusedBeforeAnythingIsStored()
    {
        await File.WriteAllTextAsync(PathOf("cut"), """{"service":"ledger","key":"anna"}""");

        Assert.Equal((1, ""), await RunAsync(InSqlite("first"), "--state-import", PathOf("cut"), error => error.Contains("is incomplete: its last line", StringComparison.Ordinal)));
        Assert.Equal((1, ""), await RunAsync(InSqlite("none"), "--state-export", PathOf("none"), error => error.Contains("does not contain state.db", StringComparison.Ordinal)));
    }

    [LinuxFact(Requires.Paths)]
    public async Task AFileMayBeAPipe()
    {
        using var pipe = new System.IO.Pipes.AnonymousPipeServerStream(System.IO.Pipes.PipeDirection.Out);
        var path = $"/dev/fd/{pipe.GetClientHandleAsString()}";
        using var reading = pipe.ClientSafePipeHandle;
        await pipe.WriteAsync("""
            {"service":"ledger","key":"anna","state":{}}
            {"keys":1,"messages":0}
            """u8.ToArray());
        pipe.Close();

        Assert.Equal((0, "Copied 1 key and 0 messages"), await RunAsync(InSqlite("first"), "--state-import", path));
    }

    [Fact]
    public async Task ACheckOfTheConfigurationImportsNothing()
    {
        using var error = new StringWriter();

        Assert.Equal(1, await NodeCommand.RunAsync(["--check-config", "--state-import", PathOf("any")], new CommandEnvironment(TextWriter.Null, error, _ => null)));
        Mentions.All($"{error}", "--check-config", "--state-import", "cannot be used together");
    }

    /// <summary>Starts a node, changes each key once, and stops the node.</summary>
    private static async Task AddAsync(string hocon, int expected)
    {
        await using var nodes = await LedgerNodes.StartAsync(1, hocon);
        for (var key = 0; key < 20; key++)
        {
            Assert.Equal(expected, await nodes.Of($"key-{key}").Add(1));
        }
    }

    private static async Task UseTicketsAsync(string hocon, Func<IMesh, Task> use)
    {
        await using var nodes = await LedgerNodes.StartAsync(1, hocon, mesh => mesh.AddService<ITicket, TicketService>());
        await use(nodes.Services.GetRequiredService<IMesh>());
    }

    private async Task MoveAsync(string from, string file, string to)
    {
        Assert.Equal((0, $"Copied 20 keys and 0 messages"), await RunAsync(from, "--state-export", PathOf(file)));
        Assert.Equal((0, $"Copied 20 keys and 0 messages"), await RunAsync(to, "--state-import", PathOf(file)));
    }

    private static async Task<(int ExitCode, string Output)> RunAsync(string hocon, string option, string file, Func<string, bool>? isExpected = null)
    {
        using var settings = new TemporaryFile(hocon);
        using var output = new StringWriter();
        using var error = new StringWriter();
        var exitCode = await NodeCommand.RunAsync(["--config", settings.Path, option, file], new CommandEnvironment(output, error, _ => null));
        Assert.True(isExpected?.Invoke($"{error}") ?? $"{error}".Length == 0, $"{error}");
        return (exitCode, $"{output}".Split(" from ")[0]);
    }

    private string InSqlite(string name) => $"mesh.state.directory = \"{PathOf(name).EscapeForHocon()}\"";

    private string PathOf(string name) => Path.Combine(_directory, name);
}
