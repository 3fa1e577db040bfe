using System.Transactions;
using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;
using Microsoft.Extensions.Time.Testing;
using Npgsql;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>Stores that connect through a data source or a password provider of the application.</summary>
[Collection(PostgresTests.Name)]
public sealed class PostgresAccessTests(PostgresServer server) : StoreTest(new PostgresTestDatabase(server))
{
    private string ConnectionString => ((PostgresTestDatabase)Beside).ConnectionString;

    [StoreFact]
    public async Task Commit_ThroughADataSource_LeavesTheDataSourceUnchanged()
    {
        await using var source = NpgsqlDataSource.Create($"{ConnectionString};No Reset On Close=true");

        await using (var database = new PostgresDatabase("", access: new() { DataSource = source }))
        {
            await database.OpenAsync(default);
            Assert.Equal([true], await database.CommitAsync([new KeyCommit { Before = await ClaimAsync("anna"), State = Json("1") }]));
            await database.Archive.PingAsync(default);
        }

        Assert.Equal("1", await ReadAsync("anna"));
        await using var first = await source.OpenConnectionAsync();
        await using var second = await source.OpenConnectionAsync();
        foreach (var connection in new[] { first, second })
        {
            Assert.Equal("on", await PostgresMigration.ExecuteAsync(connection, "show enable_seqscan"));
        }
    }

    [StoreFact]
    public async Task Commit_CallerRollsBackItsTransactionScope_IsKept()
    {
        await using var source = NpgsqlDataSource.Create(ConnectionString);
        await using var database = new PostgresDatabase("", access: new() { DataSource = source });
        var commit = new KeyCommit { Before = await ClaimAsync("anna"), State = Json("1") };

        using (new TransactionScope(TransactionScopeAsyncFlowOption.Enabled))
        {
            await database.CommitAsync([commit]);
        }

        Assert.Equal("1", await ReadAsync("anna"));
    }

    [StoreFact]
    public async Task Create_DataSourceWithAutomaticPreparation_IsRefused()
    {
        await using var source = NpgsqlDataSource.Create($"{ConnectionString};Max Auto Prepare=10");

        var exception = Assert.Throws<StoreRefusedException>(() => new PostgresDatabase("", access: new() { DataSource = source }));

        Mentions.All(exception.Message, "Max Auto Prepare");
    }

    [StoreFact]
    public async Task Open_PasswordProviderFailsAndThenReturnsAnExpiredToken_ConnectsWithTheNextToken()
    {
        var role = await CreateRoleWithPasswordAsync();
        string? token = null;
        await using var database = new PostgresDatabase(
            $"{ConnectionString};Username={role}",
            access: new() { PasswordProvider = _ => token is null ? throw new InvalidOperationException("no credentials") : new(token) });

        Mentions.All((await Assert.ThrowsAsync<DatabaseException>(() => database.OpenAsync(default))).Message, "password provider", "no credentials");

        token = "expired";
        Mentions.All((await Assert.ThrowsAsync<DatabaseException>(() => database.OpenAsync(default))).Message, "authentication failed");

        token = "current";
        await database.OpenAsync(default);
        Assert.Null(await database.ReadAsync(Key("anna")));
    }

    [StoreFact]
    public async Task Open_SlowTokenHasExpired_DoesNotReuseIt()
    {
        var role = await CreateRoleWithPasswordAsync();
        var clock = new FakeTimeProvider();
        var tokens = new Queue<string>(["expired"]);
        var passwords = new PasswordRequests(
            _ =>
            {
                clock.Advance(TimeSpan.FromSeconds(3));
                return new(tokens.TryDequeue(out var token) ? token : "current");
            },
            clock);
        await using var database = new PostgresDatabase($"{ConnectionString};Username={role}", access: new() { Passwords = passwords });

        Mentions.All((await Assert.ThrowsAsync<DatabaseException>(() => database.OpenAsync(default))).Message, "authentication failed");

        Assert.Equal("current", await passwords.GetAsync(default));
        await database.OpenAsync(default);
    }

    [StoreFact]
    public async Task Open_PasswordProviderOutlastsTheAttempt_NamesTheProviderAndConnectsLater()
    {
        var role = await CreateRoleWithPasswordAsync();
        var password = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        var firstCall = new TaskCompletionSource<CancellationToken>(TaskCreationOptions.RunContinuationsAsynchronously);
        var provider = new PostgresStoreProvider($"{ConnectionString};Username={role}", new() { PasswordProvider = GetPasswordAsync });
        await using (var first = provider.CreateDatabase(mustExist: false))
        {
            using var attempt = new CancellationTokenSource();
            var opening = first.OpenAsync(attempt.Token);
            await firstCall.Task;
            await attempt.CancelAsync();

            var failure = await Assert.ThrowsAsync<DatabaseException>(() => opening);

            Assert.Equal("the password provider has not returned a password yet", failure.Message);
        }

        Assert.False((await firstCall.Task).IsCancellationRequested);
        password.SetResult("current");
        await using var second = provider.CreateDatabase(mustExist: false);
        await second.OpenAsync(default);

        ValueTask<string> GetPasswordAsync(CancellationToken cancellationToken)
        {
            firstCall.TrySetResult(cancellationToken);
            return new(password.Task);
        }
    }

    private async Task<string> CreateRoleWithPasswordAsync()
    {
        var role = $"token_{Guid.NewGuid():N}";
        await Beside.QueryAsync($"create role {role} login superuser password 'current'");
        var rules = (string)(await Beside.QueryAsync("show hba_file"))!;
        await File.WriteAllTextAsync(rules, $"local all {role} md5\n{await File.ReadAllTextAsync(rules)}");
        await Beside.QueryAsync("select pg_reload_conf()");
        return role;
    }
}
