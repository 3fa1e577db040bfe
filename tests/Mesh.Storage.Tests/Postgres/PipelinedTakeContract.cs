using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>Takes that are sent behind a claim or a commit.</summary>
public abstract class PipelinedTakeContract : StoreTest
{
    private readonly List<string> _batches = [];

    private protected PipelinedTakeContract(TestDatabase database)
        : base(database)
    {
    }

    [StoreFact]
    public async Task Commit_WithTake_ReturnsOlderMessagesFirstAndMarksThem()
    {
        var ben = await ClaimAsync("ben");
        await SendAsync("1", receiver: null);

        var result = await SendAsync("2", ben);

        Assert.Equal([ben.Key], result.WokenKeys!);
        Assert.Equal(["1 2"], _batches);
        Assert.Equal("running running", await ReadStatesAsync());
    }

    [StoreFact]
    public async Task Commit_WithNextBatch_OmitsTheConsumedMessages()
    {
        await SendAsync("1", receiver: null);
        await SendAsync("2", receiver: null);
        var ben = await ClaimAsync("ben");
        var first = Assert.Single(await Store.TakeAsync(new(ben.Key, Limit: 1), default));

        await Store.CommitAsync(new() { Before = ben, Consumed = [first.Name], NextBatch = CreateTake }, default);

        Assert.Equal(["2"], _batches);
    }

    [StoreFact]
    public async Task Commit_ReceiverHasAnotherOwner_MarksNothing()
    {
        var outdated = await ClaimAsync("ben");
        await ClaimAsync("ben");

        Assert.Equal(new(CommitOutcome.Committed), await SendAsync("1", outdated));
        Assert.Equal([""], _batches);
        Assert.Equal("queued", await ReadStatesAsync());
    }

    [StoreFact]
    public async Task Claim_NewKey_ReturnsItsMessages()
    {
        await SendAsync("1", receiver: null);

        await Store.ClaimAsync(Key("ben"), default, CreateTake);

        Assert.Equal(["1"], _batches);
    }

    [StoreFact]
    public async Task Claim_ReminderIsDue_MarksNothing()
    {
        await SendAsync("1", receiver: null);
        await Store.CommitAsync(new() { Before = await ClaimAsync("ben"), Wake = DateTimeOffset.UnixEpoch }, default);

        await Store.ClaimAsync(Key("ben"), default, CreateTake);

        Assert.Equal([""], _batches);
        Assert.Equal("queued", await ReadStatesAsync());
    }

    [StoreFact]
    public async Task Commit_Refused_MarksNothingAndLeavesNoTransactionOpen()
    {
        var ben = await ClaimAsync("ben");
        await SendAsync("1", receiver: null);

        Assert.Equal(CommitOutcome.Refused, (await SendAsync("not JSON", ben)).Outcome);
        Assert.Equal("queued", await ReadStatesAsync());
        await SendAsync("2", ben);
        Assert.Equal(["", "1 2"], _batches);
    }

    [StoreFact]
    public async Task Commit_TakeFails_IsStoredOnceAndReportedAsCommitted()
    {
        var ben = await ClaimAsync("ben");
        string[] failures =
        [
            "raise check_violation", "raise lock_not_available", "raise query_canceled", "raise disk_full",
            "perform pg_terminate_backend(pg_backend_pid()), pg_sleep(4)",
        ];
        foreach (var failure in failures)
        {
            await Beside.QueryAsync($"""
                drop function if exists fail cascade;
                create function fail() returns trigger language plpgsql as 'begin {failure}; end';
                create trigger fail before update on mesh_message for each row execute function fail()
                """);

            Assert.Equal(new(CommitOutcome.Committed), await SendAsync("1", ben));
        }

        Assert.Equal(failures.Select(_ => ""), _batches);
        Assert.Equal("queued queued queued queued queued", await ReadStatesAsync());
    }

    /// <summary>A deferred trigger runs at the end of its transaction, so it sees the setting that decides the durability.</summary>
    [StoreFact]
    public async Task Commit_WithAndAfterTakes_UsesTheSynchronousCommitOfTheDatabase()
    {
        var configured = await Beside.QueryAsync("show synchronous_commit");
        await Beside.QueryAsync("""
            create table seen (setting text);
            create function observe() returns trigger language plpgsql
              as $$ begin insert into seen values (current_setting('synchronous_commit')); return null; end $$;
            create constraint trigger observe after update of version on mesh_state initially deferred
              for each row execute function observe()
            """);

        await SendAsync("1", receiver: null);
        var ben = new KeyVersion(Key("ben"), (await Store.ClaimAsync(Key("ben"), default, CreateTake)).Claim, 0);
        await SendAsync("2", ben);
        await Store.CommitAsync(new() { Before = ben, NextBatch = CreateTake }, default);
        await CommitAsync(ben with { Version = 1 }, "3");

        Assert.NotEqual("off", configured);
        Assert.Equal(["1", "1 2", "1 2"], _batches);
        Assert.Equal(
            string.Join(' ', Enumerable.Repeat(configured, 4)), await Beside.QueryAsync("select string_agg(setting, ' ') from seen"));
    }

    private MailboxTake CreateTake(long claim) => new(
        Key("ben"), claim, MailboxBatch.FirstLimit, batch => _batches.Add(string.Join(' ', batch.Select(message => Text(message.Body)))));

    private async Task<CommitResult> SendAsync(string body, KeyVersion? receiver) => await Store.CommitAsync(
        new()
        {
            Before = await ClaimAsync("anna"),
            Sent = [new(Key("ben"), "deposit", Json(body))],
            ReserveReceiver = _ => receiver is { } idle ? CreateTake(idle.Claim) with { WakesKey = true } : null,
        },
        default);

    private Task<object?> ReadStatesAsync() => Beside.QueryAsync("select string_agg(state, ' ' order by seq) from mesh_message");
}

[Collection(PostgresTests.Name)]
public sealed class PostgresPipelinedTakeTests(PostgresServer server) : PipelinedTakeContract(new PostgresTestDatabase(server));

[Collection(PgBouncerTests.Name)]
public sealed class PgBouncerPipelinedTakeTests(PgBouncer pooler) : PipelinedTakeContract(new PooledTestDatabase(pooler));
