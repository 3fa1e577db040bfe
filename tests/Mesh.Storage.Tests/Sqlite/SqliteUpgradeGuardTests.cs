using Mesh.Storage.Sqlite;
using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests.Sqlite;

public sealed class SqliteUpgradeGuardTests() : UpgradeGuardContract(new SqliteTestDatabase())
{
    private protected override string SelectVersion => "pragma user_version";

    private protected override string CountOldReplyTables => "select count(*) from sqlite_schema where name glob 'mesh_reply_[012]*'";

    private string Directory => ((SqliteTestDatabase)Beside).Directory;

    private string File => Path.Combine(Directory, SqliteDatabase.FileName);

    [Fact]
    public async Task Open_IdleNodeWithoutARow_WaitsAndLetsTheNodeWrite()
    {
        using var node = new SqliteSession(SqliteFile.Connect(File));
        node.ExecuteOnce("select 1 from mesh_state");

        var pending = await Assert.ThrowsAsync<UpgradePendingException>(() => OpenAsync());

        Mentions.All(pending.Message, File, "Stop all 1.x nodes");
        Assert.Equal(1, node.Execute("insert into mesh_state (service, key, claim) values ('cart', 'anna', 1)"));
    }

    [Fact]
    public async Task Open_RowOfAKilledNode_DoesNotWait()
    {
        await (await StartNodeOf1XAsync()).DisposeAsync();
        Assert.Equal(1L, await Beside.QueryAsync("select count(*) from mesh_node"));

        await (await OpenAsync()).DisposeAsync();

        Assert.Equal("5, oldest 5", await ReadVersionsAsync());
    }

    private protected override Task CreateTablesOf1XAsync()
    {
        using var session = new SqliteSession(SqliteFile.Connect(File));
        session.ExecuteOnce($"""
            pragma journal_mode = wal;
            {string.Join('\n', SqliteSchema.Steps[..UpgradeGuard.LastVersionOf1X])}
            pragma application_id = {SqliteSchema.ApplicationId};
            pragma user_version = {UpgradeGuard.LastVersionOf1X};
            """);
        return Task.CompletedTask;
    }

    private protected override async Task<IAsyncDisposable> StartNodeOf1XAsync()
    {
        var connection = SqliteFile.Connect(File);
        var session = new SqliteSession(connection);
        await new SqliteNodes(session, session).WriteAsync(new("old#1", "host:4053", "cluster", ["cart"]));
        return connection;
    }

    private protected override string CreateInboxOf1X(Guid id) => $"""
        create table mesh_inbox (id blob primary key, expires integer not null, repeats integer not null default 0) without rowid;
        insert into mesh_inbox values (x'{Convert.ToHexString(SqliteReplies.Bytes(id)!)}', {long.MaxValue >> 20}, 0);
        """;

    private protected override string InsertReply(int slot, Guid id) => $"insert into mesh_reply_{slot} values (x'{id:N}', {slot}, x'00')";

    private protected override IStateDatabase Connect(bool mustExist) => new SqliteStoreProvider(Directory).CreateDatabase(mustExist);
}
