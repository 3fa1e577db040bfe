using Mesh.Storage.Sqlite;
using Mesh.Storage.Tests.Migration;
using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests.Sqlite;

public sealed class SqliteConversionTests() : ConversionContract(new SqliteTestDatabase())
{
    private string Directory => ((SqliteTestDatabase)Beside).Directory;

    [Fact]
    public async Task Open_HighestNumberWasConsumed_DoesNotUseItAgain()
    {
        await Beside.QueryAsync("update sqlite_sequence set seq = 9000; create view own as select count(*) from mesh_message");

        await AssertConvertedAsync();

        const string Insert = "insert into mesh_message (service, key, method, args) values ('shop', 'ben', 'pay', '{}') returning seq";
        Assert.Equal(9001L, await Beside.QueryAsync(Insert));
        Assert.NotEqual(0L, await Beside.QueryAsync("select * from own"));
    }

    private protected override Task CreateTablesOf1XAsync() => RunStepsAsync(..UpgradeGuard.LastVersionOf1X);

    private protected override Task UpgradeTablesAsync() => RunStepsAsync(UpgradeGuard.LastVersionOf1X..SqliteSchema.Version);

    private protected override Task InsertRowsAsync(string columns, string values) =>
        Beside.QueryAsync($"insert into mesh_message ({columns}) values {values}");

    private protected override async Task ConvertAsync(CancellationToken cancellationToken)
    {
        using var session = OpenSession();
        await new SqliteConversion(session).RunAsync(cancellationToken);
    }

    private protected override async Task<IAsyncDisposable> FailWritesAsync(string triggerEvent, string condition)
    {
        await Beside.QueryAsync($"create trigger kill after {triggerEvent} when {condition} begin select raise(fail, 'killed'); end");
        return new Cleanup(Beside, "drop trigger kill");
    }

    private protected override string Quote(Guid id) => $"x'{id:N}'";

    private protected override string Quote(DateTimeOffset? time) => time is null ? "null" : $"{time.Value.ToUnixTimeMilliseconds()}";

    private protected override IStateDatabase Connect(bool mustExist) => new SqliteStoreProvider(Directory).CreateDatabase(mustExist);

    private SqliteSession OpenSession() => new(SqliteFile.Connect(Path.Combine(Directory, SqliteDatabase.FileName)));

    private Task RunStepsAsync(Range steps)
    {
        using var session = OpenSession();
        session.ExecuteOnce($"""
            pragma journal_mode = wal;
            begin;
            {string.Join('\n', SqliteSchema.Steps[steps])}
            pragma application_id = {SqliteSchema.ApplicationId};
            pragma user_version = {steps.End.Value};
            commit;
            """);
        return Task.CompletedTask;
    }
}
