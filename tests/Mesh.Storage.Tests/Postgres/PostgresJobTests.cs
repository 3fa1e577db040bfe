using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;
using Npgsql;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>Jobs beside other transactions, and without their optional database objects.</summary>
[Collection(PostgresTests.Name)]
public sealed class PostgresJobTests(PostgresServer server) : JobContract(new PostgresTestDatabase(server))
{
    private const string DropObjects = "drop table mesh_job_end; drop index mesh_message_job";

    private PostgresTestDatabase Tables => (PostgresTestDatabase)Beside;

    [StoreFact]
    public async Task Open_TableAndIndexAreMissing_CreatesThem()
    {
        await SendAsync(Job(1));
        await Beside.QueryAsync(DropObjects);

        await ReopenAsync();

        Assert.Equal((true, true), (Jobs.HasQueue, Jobs.HasRecords));
        Assert.Single(await TakeReadyAsync());
    }

    [StoreFact]
    public async Task Open_RoleCannotCreateTheObjects_EndsJobsWithoutRecordsUntilTheScriptHasRun()
    {
        await Beside.QueryAsync(DropObjects);
        await using var restricted = new PostgresDatabase($"{Tables.ConnectionString};Username={await CreateRoleAsync()}");
        await restricted.OpenAsync(default);

        Assert.False(restricted.Jobs.HasQueue);
        Assert.Equal(StoreFindings.None, restricted.Findings);
        await AssertEndsWithoutRecordsAsync(restricted);

        await Beside.QueryAsync(PostgresSchema.Script());
        await restricted.RemoveOldRepliesAsync(null);
        await restricted.Jobs.EndAsync([End(await LeaseAsync(3))]);
        Assert.True(restricted.Jobs.HasQueue);
        Assert.Equal(Succeeded, await restricted.Jobs.FindRecordAsync(JobKey(3)));
    }

    [StoreFact]
    public async Task Open_RoleLacksOnePrivilegeOnTheRecords_EndsJobsWithoutRecords()
    {
        var role = await CreateRoleAsync();
        await Beside.QueryAsync($"revoke update on mesh_job_end from {role}");
        await using var restricted = new PostgresDatabase($"{Tables.ConnectionString};Username={role}");
        await restricted.OpenAsync(default);

        Assert.True(restricted.Jobs.HasQueue);
        await AssertEndsWithoutRecordsAsync(restricted);
    }

    [StoreFact]
    public async Task KeyTake_WorkerLeasesTheJobAfterTheSnapshot_LeavesTheJobAlone()
    {
        await SendAsync(Job(1));
        await using var worker = (NpgsqlConnection)await Tables.BlockAsync(
            "update mesh_message set tries = -100, parked = true, due = now() + interval '1 hour'");
        var isWaiting = $"select exists (select from pg_stat_activity where {worker.ProcessID} = any (pg_blocking_pids(pid)))";

        var take = Store.TakeAsync(JobKey(1), default, 16); // repeats the take after a lock timeout
        await Eventually.Async(async () => await Beside.QueryAsync(isWaiting) is true, () => "the take does not wait", TimeSpan.FromMinutes(1));
        await PostgresMigration.ExecuteAsync(worker, "commit");

        Assert.Empty(await take);
        Assert.Equal(new MessageTries(0, 1), (await FindAsync(1)).Message.Tried);
    }

    [StoreFact]
    public async Task Take_KeyIsTakingTheFirstJob_LeasesTheNextJobWithoutWaiting()
    {
        await SendAsync(Job(1), Job(2));

        await using (await Tables.BlockAsync($"update mesh_message set tries = -100 where key = '{JobKey(1).Key}'"))
        {
            Assert.Equal(JobKey(2), Assert.Single(await TakeReadyAsync(limit: 1)).Key);
        }
    }

    [StoreFact]
    public async Task RemoveExpired_RecordIsLockedOrTheNodeClockIsAhead_RemovesOnlyTheOtherRecords()
    {
        var tomorrow = TimeProvider.System.GetUtcNow().AddDays(1);
        await Jobs.EndAsync([End(await LeaseAsync(1)), End(await LeaseAsync(2))]);
        await Jobs.EndAsync([End(await LeaseAsync(3)) with { Record = Succeeded with { Expires = tomorrow } }]);

        await using (await Tables.BlockAsync($"select from mesh_job_end where key = '{JobKey(1).Key}' for update"))
        {
            await Jobs.RemoveExpiredAsync(tomorrow.AddYears(1));
        }

        Assert.Null(await Jobs.FindRecordAsync(JobKey(2)));
        Assert.Equal(2L, await Beside.QueryAsync("select count(*) from mesh_job_end"));
    }

    private async Task AssertEndsWithoutRecordsAsync(PostgresDatabase restricted)
    {
        Assert.False(restricted.Jobs.HasRecords);
        Assert.Equal([true], await restricted.Jobs.EndAsync([End(await LeaseAsync(1))]));
        Assert.Equal([true], await restricted.CommitAsync([await CreateCommitAsync(End(await LeaseAsync(2)))]));
        Assert.Null(await restricted.Jobs.FindRecordAsync(JobKey(1)));
        Assert.False(await restricted.Jobs.RemoveExpiredAsync(Now));
    }

    private async Task<string> CreateRoleAsync()
    {
        var (schema, role) = (Store.Inbox.Outbox!.Schema, $"node_{Guid.NewGuid():N}");
        await Beside.QueryAsync($"""
            create role {role} login;
            grant usage on schema {schema} to {role};
            grant select, insert, update, delete, truncate on all tables in schema {schema} to {role}
            """);
        return role;
    }
}
