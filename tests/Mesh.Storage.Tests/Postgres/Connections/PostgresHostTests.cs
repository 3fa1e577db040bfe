using System.Net;
using System.Net.Sockets;
using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>Several servers in one connection string, and servers that say nothing.</summary>
[Collection(PostgresTests.Name)]
public sealed class PostgresHostTests(PostgresServer server)
{
    private static readonly DurableKey Anna = new("account", "anna");

    [StoreFact]
    public async Task CompareAndRead_OnAStandby_FailInsteadOfConfirmingOldState()
    {
        var primary = new PostgresServer();
        var standby = new PostgresServer(primary);
        try
        {
            await primary.InitializeAsync();
            await using var store = await StateStore.OpenAsync(new PostgresDatabase(primary.ConnectionTo("public")), new StoreOptions(), default);
            var version = new KeyVersion(Anna, (await store.ClaimAsync(Anna, default)).Claim, 0);
            await standby.InitializeAsync();
            await using var copy = new PostgresDatabase(standby.ConnectionTo("public") + ";Target Session Attributes=any");
            var ben = version with { Key = Anna with { Key = "ben" } };

            Assert.NotNull(await copy.ReadAsync(Anna));
            await Assert.ThrowsAsync<DatabaseException>(() => copy.CompareAsync([version]));
            await Assert.ThrowsAsync<DatabaseException>(() => copy.CompareAsync([version, ben]));
            await Assert.ThrowsAsync<DatabaseException>(() => copy.ReadFromPrimaryAsync(ben.Key));
            await Assert.ThrowsAsync<DatabaseException>(() => copy.ReadRowsAsync([ben.Key]));
            await Assert.ThrowsAsync<DatabaseException>(() => copy.ReadRowsAsync([Anna, ben.Key]));
        }
        finally
        {
            await standby.DisposeAsync();
            await primary.DisposeAsync();
        }
    }

    [StoreFact]
    public async Task TheStoreFollowsAFailover()
    {
        var primary = new PostgresServer();
        var standby = new PostgresServer(primary);
        try
        {
            await primary.InitializeAsync();
            await standby.InitializeAsync();
            var hosts = $"Host={standby.SocketDirectory},{primary.SocketDirectory};Database=postgres;Username=mesh";
            using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(30));
            await using var store = await StateStore.OpenAsync(new PostgresDatabase(hosts), new StoreOptions(), patience.Token);
            var claimed = await store.ClaimAsync(Anna, default);
            Assert.Equal(CommitOutcome.Committed, await CommitAsync(store, new KeyVersion(Anna, claimed.Claim, 0)));

            await primary.StopAsync();
            await using (var beside = Npgsql.NpgsqlDataSource.Create($"Host={standby.SocketDirectory};Database=postgres;Username=mesh"))
            {
                await using var promotion = beside.CreateCommand("select pg_promote()");
                await promotion.ExecuteNonQueryAsync();
            }

            claimed = await store.ClaimAsync(Anna, default);
            Assert.Equal(1, claimed.Stored.Version);
            Assert.Equal(CommitOutcome.Committed, await CommitAsync(store, new KeyVersion(Anna, claimed.Claim, 1)));
            await store.Archive.PingAsync(default);
        }
        finally
        {
            await standby.DisposeAsync();
            await primary.DisposeAsync();
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData("S")] // a handshake may begin, and never ends
    public async Task AServerThatSaysNothingHoldsUpNobodyForever(string answer)
    {
        using var silent = new SilentServer(answer);
        await using var database = new PostgresDatabase($"Host=127.0.0.1;Port={silent.Port};SSL Mode=Require;Timeout=1");

        foreach (var attempt in new[] { () => database.OpenAsync(default), () => database.ReadAsync(Anna), () => database.Archive.PingAsync(default) })
        {
            var fault = await Assert.ThrowsAsync<DatabaseException>(() => attempt().WaitAsync(TimeSpan.FromSeconds(30)));
            Assert.Equal(DatabaseFault.NotReached, fault.Fault);
        }
    }

    [StoreFact]
    public async Task AServerThatSaysNothingIsPassedByForTheNextOne()
    {
        using var silent = new SilentServer("S");
        await using var database = new PostgresDatabase(
            $"Host=127.0.0.1:{silent.Port},{server.SocketDirectory};Database=postgres;Username=mesh;SSL Mode=Prefer;Timeout=1");

        await using var store = await StateStore.OpenAsync(database, new StoreOptions(), default).WaitAsync(TimeSpan.FromSeconds(60));

        Assert.Null((await store.ReadAsync(Anna, default)).State);
    }

    [Fact]
    public async Task APasswordFileThatCantBeReadIsNamedAndWaitedFor()
    {
        using var asking = new SilentServer("R\0\0\0\b\0\0\0\u0003"); // for a password
        var path = Path.GetTempFileName();
        try
        {
            await using var locked = new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.None);
            await using var database = new PostgresDatabase(
                $"Host=127.0.0.1;Port={asking.Port};Username=mesh;SSL Mode=Disable;GSS Encryption Mode=Disable;Passfile={path}");

            var fault = await Assert.ThrowsAsync<DatabaseException>(() => database.OpenAsync(default).WaitAsync(TimeSpan.FromSeconds(30)));

            Assert.Equal(DatabaseFault.NotReached, fault.Fault);
            Assert.Contains("a file that is named in the connection string cannot be read", fault.Message, StringComparison.Ordinal);
            Assert.Contains(path, fault.Message, StringComparison.Ordinal);
        }
        finally
        {
            File.Delete(path);
        }
    }

    private static async Task<CommitOutcome> CommitAsync(StateStore store, KeyVersion before) =>
        (await store.CommitAsync(new KeyCommit { Before = before }, default)).Outcome;

    /// <summary>Accepts connections, answers the request for TLS, and says nothing more.</summary>
    private sealed class SilentServer : IDisposable
    {
        private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
        private readonly List<TcpClient> _clients = [];

        public SilentServer(string answer)
        {
            _listener.Start();
            _ = AcceptAsync(answer);
        }

        public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

        public void Dispose()
        {
            _listener.Dispose();
            _clients.ForEach(client => client.Dispose());
        }

        private async Task AcceptAsync(string answer)
        {
            try
            {
                while (true)
                {
                    var client = await _listener.AcceptTcpClientAsync();
                    _clients.Add(client);
                    await client.GetStream().WriteAsync(System.Text.Encoding.ASCII.GetBytes(answer));
                }
            }
            catch (Exception end) when (end is SocketException or ObjectDisposedException or IOException)
            {
                // The test is over.
            }
        }
    }
}
