using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Migration;
using Mesh.Storage.Tests.Support;
using Npgsql;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>The nodes use a role that may not change tables, so the owner runs the script first.</summary>
[Collection(PostgresTests.Name)]
public sealed class PostgresConversionTests(PostgresServer server) : PostgresConversionContract(new PostgresTestDatabase(server))
{
    private readonly string _role = $"node_{Guid.NewGuid():N}";
    private bool _isLimited;

    private protected override string ConnectionString => OwnerConnectionString + (_isLimited ? $";Username={_role}" : "");

    private string OwnerConnectionString => ((PostgresTestDatabase)Beside).ConnectionString;

    private string Schema => new NpgsqlConnectionStringBuilder(OwnerConnectionString).SearchPath!;

    [StoreFact]
    public async Task Outbox_AfterTheUpgrade_KeepsItsPrivilegesAndRefusesMesh1X()
    {
        var sender = $"sender_{Guid.NewGuid():N}";
        await Beside.QueryAsync($"create role {sender}; grant usage on schema {Schema} to {sender}; grant insert on mesh_outbox to {sender}");
        var database = await Beside.QueryAsync("select id from mesh_schema");
        await UpgradeTablesAsync();

        var error = await Assert.ThrowsAsync<PostgresException>(() => SendAsync("body", "'{}'"));
        await SendAsync("args, kind, state", """'{"$trace":"x"}', 'job', 'queued'""");
        await (await OpenAsync()).DisposeAsync();

        Assert.Equal(PostgresErrorCodes.UndefinedColumn, error.SqlState);
        Assert.Equal("""job {"$trace":"x"}""", await Beside.QueryAsync("select string_agg(kind || ' ' || args, ',') from mesh_message where key = 'sent'"));

        Task SendAsync(string columns, string values) => Beside.QueryAsync($"""
            set local role {sender};
            insert into mesh_outbox (id, database_id, service, key, method, {columns})
            values ('{Guid.NewGuid()}', '{database}', 'shop', 'sent', 'pay', {values})
            """);
    }

    [StoreFact]
    public async Task Open_PublishedTable_StaysInItsPublication()
    {
        await Beside.QueryAsync($"create publication {_role} for table mesh_message");

        await AssertConvertedAsync();

        Assert.Equal("mesh_message", await Beside.QueryAsync($"select tablename::text from pg_publication_tables where pubname = '{_role}'"));
    }

    private protected override async Task UpgradeTablesAsync()
    {
        await Beside.QueryAsync($"""
            create role {_role} login; grant usage on schema {Schema} to {_role};
            grant select, insert, update, delete on all tables in schema {Schema} to {_role}
            """);
        await base.UpgradeTablesAsync();
        _isLimited = true;
    }
}

[Collection(PgBouncerTests.Name)]
public sealed class PgBouncerConversionTests(PgBouncer pooler) : PostgresConversionContract(new PooledTestDatabase(pooler))
{
    private protected override string ConnectionString => ((PooledTestDatabase)Beside).ConnectionString;
}

public abstract class PostgresConversionContract : ConversionContract
{
    private protected PostgresConversionContract(TestDatabase database)
        : base(database)
    {
    }

    private protected abstract string ConnectionString { get; }

    private protected override Task CreateTablesOf1XAsync() => Beside.QueryAsync($"""
        {PostgresSchema.Statements(0, UpgradeGuard.LastVersionOf1X)}
        create index mesh_message_due on mesh_message (service, due, key) where due is not null;
        create view mesh_outbox as
          select null::uuid as id, null::uuid as database_id, null::text as service, null::text as key, null::text as method, null::json as body
           where false;
        create rule mesh_outbox_insert as on insert to mesh_outbox do instead
          insert into mesh_message (service, key, method, body, id) values (new.service, new.key, new.method, new.body, new.id);
        """);

    private protected override Task InsertRowsAsync(string columns, string values) => Beside.QueryAsync($"""
        insert into mesh_message ({columns}) overriding system value values {values};
        select setval(pg_get_serial_sequence('mesh_message', 'seq'), max(seq)) from mesh_message
        """);

    private protected override Task UpgradeTablesAsync() => Beside.QueryAsync(PostgresSchema.Script());

    private protected override async Task ConvertAsync(CancellationToken cancellationToken)
    {
        await using var connection = new NpgsqlConnection($"{ConnectionString};Pooling=false");
        await connection.OpenAsync(CancellationToken.None);
        await new PostgresConversion(connection).RunAsync(cancellationToken);
    }

    private protected override async Task<IAsyncDisposable> FailWritesAsync(string triggerEvent, string condition)
    {
        await Beside.QueryAsync($"""
            create function kill() returns trigger language plpgsql as $$ begin raise 'killed'; end $$;
            create trigger kill after {triggerEvent} for each row when ({condition}) execute function kill()
            """);
        return new Cleanup(Beside, "drop function kill cascade");
    }

    private protected override string Quote(Guid id) => $"'{id}'";

    private protected override string Quote(DateTimeOffset? time) => time is null ? "null" : $"'{time:O}'";

    private protected override IStateDatabase Connect(bool mustExist) => new PostgresStoreProvider(ConnectionString).CreateDatabase(mustExist);
}
