using System.Data;
using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;
using Npgsql;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>The trigger that numbers new rows when their transaction commits.</summary>
[Collection(PostgresTests.Name)]
public sealed class PostgresCommitOrderTests(PostgresServer server) : StoreTest(new PostgresTestDatabase(server))
{
    private static readonly OutgoingMessage Job = new(Key("sync"), "run", Json("{}")) { Kind = WorkKind.Job, NeedsAdmission = true };
    private static readonly OutgoingMessage Cancellation = Job with { Kind = WorkKind.Cancellation, Method = CancellationMethods.Job };

    private string ConnectionString => $"{((PostgresTestDatabase)Beside).ConnectionString};Pooling=false";

    private OutboxAddress Outbox => Store.Inbox.Outbox!;

    [StoreFact]
    public Task Commit_FirstInsertCommitsLast_GetsTheHigherOrder() => AssertOrderAsync(ConnectionString, Outbox);

    [StoreFact]
    public async Task Statement_CanceledWhileItsDeferredTriggerRuns_ReportsTheFailure()
    {
        await Beside.QueryAsync("""
            create table probe (number integer);
            create function wait() returns trigger language plpgsql as 'begin perform pg_sleep(60); return null; end';
            create constraint trigger wait after insert on probe deferrable initially deferred for each row execute function wait();
            """);
        var connection = new NpgsqlConnection(ConnectionString);
        await connection.OpenAsync();
        await using var session = new PostgresSession(connection, static session => session.CloseAsync());

        // The rows exceed the server's buffer, so most of them arrive before the trigger runs.
        var insert = session.RunAsync(
            "insert into probe values (1) returning repeat('x', 100000)", _ => { }, rows => rows.ReadAsync(), seconds: 1);

        Assert.IsType<TimeoutException>((await Assert.ThrowsAsync<NpgsqlException>(() => insert)).InnerException);
    }

    [StoreFact]
    public async Task Export_FirstInsertCommitsLast_HasTheCommitOrder()
    {
        await AssertOrderAsync(ConnectionString, Outbox);

        foreach (var service in new[] { null, Job.To.Service })
        {
            var rows = await Store.Archive!.ExportAsync(service, key: null, mostMessages: 10, default).OfType<MessageItem>().ToListAsync();
            Assert.Equal([WorkKind.Job, WorkKind.Cancellation], rows.Select(row => row.Message.Kind));
        }
    }

    [StoreFact]
    public async Task Export_JobAndDeletionOfItsKeyInOneCommit_AnnouncesTheDeletionAndKeepsTheirOrder()
    {
        await Store.CommitAsync(new() { Before = await ClaimAsync("anna"), Sent = [Job, Cancellation with { Method = CancellationMethods.Key }] }, default);

        foreach (var (service, key) in new[] { (null, null), (Job.To.Service, (string?)Job.To.Key) })
        {
            var items = await Store.Archive!.ExportAsync(service, key, mostMessages: 10, default).Where(item => item is not KeyItem).ToListAsync();
            Assert.Equal(new DeletionNotice(Job.To), items[0]);
            Assert.Equal([WorkKind.Job, WorkKind.Cancellation], items.Skip(1).Cast<MessageItem>().Select(item => item.Message.Kind));
        }
    }

    [StoreFact]
    public async Task Commit_RoleMayOnlyInsertIntoTheOutbox_GetsAnOrder()
    {
        var role = $"sender_{Guid.NewGuid():N}";
        await Beside.QueryAsync($"create role {role} login; grant usage on schema {Outbox.Schema} to {role}; grant insert on mesh_outbox to {role}");

        await AssertOrderAsync($"{ConnectionString};Username={role};Search Path=public", Outbox);

        Assert.Equal(false, await Beside.QueryAsync($"select has_function_privilege('{role}', 'mesh_set_commit_order()', 'execute')"));
    }

    [StoreFact]
    public Task Commit_SerializableSenders_DoNotConflict() => AssertOrderAsync(ConnectionString, Outbox, IsolationLevel.Serializable);

    [StoreFact]
    public async Task Commit_SchemaWasRenamedAndItsNameReused_GetsAnOrder()
    {
        var renamed = Outbox with { Schema = $"\"{Outbox.Schema} Staging\"" };
        await Beside.QueryAsync($"alter schema {Outbox.Schema} rename to {renamed.Schema}; create schema {Outbox.Schema}");
        await ReopenAsync();

        await AssertOrderAsync(ConnectionString, renamed);
    }

    [StoreFact]
    public async Task Open_TriggerAndFunctionAreMissing_CreatesThem()
    {
        await Beside.QueryAsync("drop function mesh_set_commit_order cascade");

        await ReopenAsync();

        await AssertOrderAsync(ConnectionString, Outbox);
    }

    [StoreFact]
    public async Task Commit_SeveralRows_NumbersOnlyTheNewRowsInTheirOrder()
    {
        var plain = Job with { NeedsAdmission = false };

        await Store.CommitAsync(new() { Before = await ClaimAsync("anna"), Sent = [Job, plain, Cancellation] }, default);

        Assert.Equal([4, null, 5], (await Database.Jobs.ListAsync([new(Job.To)]))[0].Select(row => row.CommitOrder));
    }

    [StoreFact]
    public async Task Outbox_DelayedRow_StoresEveryColumn()
    {
        var due = new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
        await using var connection = new NpgsqlConnection(ConnectionString);
        var sent = Job with { Label = "nightly", Due = due, Envelope = Json("""{"own":true}""") };

        await (await InsertAsync(connection, Outbox, sent, IsolationLevel.ReadCommitted)).CommitAsync();

        var row = Assert.Single((await Database.Jobs.ListAsync([new(Job.To)]))[0]);
        Assert.Equal((WorkKind.Job, WorkState.New, "nightly", due, due), (row.Kind, row.State, row.Label, row.Due, row.ScheduledFor));
        Assert.Equal(sent.Envelope, row.Envelope);
    }

    private static async Task<NpgsqlTransaction> InsertAsync(
        NpgsqlConnection connection, OutboxAddress outbox, OutgoingMessage message, IsolationLevel isolation)
    {
        await connection.OpenAsync();
        var transaction = await connection.BeginTransactionAsync(isolation);
        await PostgresOutbox.InsertAsync(transaction, outbox, [message with { Id = Guid.NewGuid() }], default);
        return transaction;
    }

    private async Task AssertOrderAsync(string connectionString, OutboxAddress outbox, IsolationLevel isolation = IsolationLevel.ReadCommitted)
    {
        await using NpgsqlConnection first = new(connectionString), second = new(connectionString);
        await using var canceling = await InsertAsync(first, outbox, Cancellation, isolation);
        await using var enqueuing = await InsertAsync(second, outbox, Job, isolation);

        await enqueuing.CommitAsync();
        await canceling.CommitAsync();

        Assert.Equal(
            "cancellation 1 4, job 2 3",
            await Beside.QueryAsync($"select string_agg(concat_ws(' ', kind, seq, commit_order), ', ' order by seq) from {outbox.Schema}.mesh_message"));
    }
}
