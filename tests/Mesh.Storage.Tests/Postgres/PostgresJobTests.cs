using System.Security.Cryptography;
using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;
using Npgsql;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>Jobs beside other transactions.</summary>
[Collection(PostgresTests.Name)]
public sealed class PostgresJobTests(PostgresServer server) : JobContract(new PostgresTestDatabase(server))
{
    private PostgresTestDatabase Tables => (PostgresTestDatabase)Beside;

    [StoreFact]
    public async Task KeyTake_WorkerLeasesTheJobAfterTheSnapshot_LeavesTheJobAlone()
    {
        await SendAsync(Job(1));
        await using var worker = (NpgsqlConnection)await Tables.BlockAsync(
            "update mesh_message set state = 'running', lease_until = now() + interval '1 hour'");
        var isWaiting = $"select exists (select from pg_stat_activity where {worker.ProcessID} = any (pg_blocking_pids(pid)))";

        var take = TakeBatchAsync(JobKey(1)); // repeats the take after a lock timeout
        await Eventually.Async(async () => await Beside.QueryAsync(isWaiting) is true, () => "the take does not wait", TimeSpan.FromMinutes(1));
        await PostgresMigration.ExecuteAsync(worker, "commit");

        Assert.Empty(await take);
        Assert.NotNull((await FindAsync(1)).Message.LeaseUntil);
    }

    [StoreFact]
    public async Task Take_KeyIsTakingTheFirstJob_LeasesTheNextJobWithoutWaiting()
    {
        await SendAsync(Job(1), Job(2));

        await using (await Tables.BlockAsync($"update mesh_message set state = 'running' where key = '{JobKey(1).Key}'"))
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

    [StoreFact]
    public async Task Admit_OneRowIsLocked_FailsOnlyThatAdmissionWithoutWaiting()
    {
        await SendAsync(Cancellation(1), Cancellation(1), Cancellation(2));
        var (first, second) = (await ListAsync(JobKey(1)), await ListAsync(JobKey(2)));

        await using (await Tables.BlockAsync($"select from mesh_message where seq = {first[1].Seq} for update"))
        {
            Assert.Equal([false, true], await Jobs.AdmitAsync([Delete(1, first), Delete(2, second)]));
        }

        Assert.Equal(2, (await ListAsync(JobKey(1))).Count);
        Assert.Null(await Jobs.FindRecordAsync(JobKey(1)));

        static Admission Delete(int number, IEnumerable<StoredMessage> rows) =>
            new(JobKey(number), [.. rows.Select(row => new AdmissionChange(row.Name, WorkState.New, Update: null))], Succeeded);
    }

    [StoreFact]
    public async Task Yield_OtherJobYieldsAfterTheSnapshot_KeepsRunning()
    {
        await SendAsync(Job(1) with { Label = "nightly" }, Job(2) with { Label = "nightly" });
        var jobs = await TakeReadyAsync();
        await using var other = (NpgsqlConnection)await Tables.BlockAsync(
            $"update mesh_message set state = 'scheduled', due = now(), lease_until = null where seq = {jobs[0].Message.Seq}");
        var isWaiting = $"select exists (select from pg_stat_activity where {other.ProcessID} = any (pg_blocking_pids(pid)))";

        var yields = Store.BackgroundJobs.RunAsync( // repeats the statement after a lock timeout
            tables => tables.YieldAsync(jobs[1].Key, jobs[1].Message.Name, "nightly", Now), default);
        await Eventually.Async(async () => await Beside.QueryAsync(isWaiting) is true, () => "the job does not wait", TimeSpan.FromMinutes(1));
        await PostgresMigration.ExecuteAsync(other, "commit");

        Assert.False(await yields);
    }

    [StoreFact]
    public async Task Send_RunWithTheLongestKeyAndName_FitsIntoTheIndexes()
    {
        var name = RandomNumberGenerator.GetString("abcdefghijklmnopqrstuvwxyz0123456789", DurableKey.MaxBytes - Service.Length - 2);

        await SendAsync(Job(1) with { To = Key($"{name}/1"), Label = name });

        Assert.Single(await TakeReadyAsync());
    }
}
