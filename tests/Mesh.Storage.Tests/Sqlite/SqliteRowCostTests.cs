using Mesh.Storage.Sqlite;
using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests.Sqlite;

/// <summary>The work of the statements for one key or one take, in steps of SQLite's virtual machine.</summary>
public sealed class SqliteRowCostTests() : StoreTest(new SqliteTestDatabase())
{
    private const string Service = "account";

    private static readonly DateTimeOffset Now = DateTimeOffset.FromUnixTimeMilliseconds(1_000);

    [StoreFact]
    public async Task Statements_ThreeTimesTheRows_TakeTheSameSteps() => Assert.Equal(await MeasureAsync(1_100), await MeasureAsync(3_300));

    /// <summary>Stores rows of each kind and state for many keys, and rows of one state for each key that is named after a state.</summary>
    private Task<object?> FillAsync(int count) => Beside.QueryAsync($"""
        delete from mesh_message;
        with recursive
          numbers (n) as (select 1 union all select n + 1 from numbers where n < {count}),
          states (state, due) as (values ('queued', null), ('new', null), ('scheduled', 500), ('retrying', 500), ('failed', null))
        insert into mesh_message (service, key, kind, state, method, args, name, scheduled_for, due)
        select '{Service}', state, 'message', state, '', '1', 'name' || n, due, due from numbers, states
        union all
        select '{Service}', printf('job/%s/%05d', state, n), 'job', state, '', '1', 'name' || n, due, due from numbers, states
        """);

    private async Task<List<string>> MeasureAsync(int count)
    {
        await FillAsync(count);
        var connection = SqliteFile.Connect(Path.Combine(((SqliteTestDatabase)Beside).Directory, "state.db"));
        using var session = new SqliteSession(connection);
        var (jobs, steps, results) = (new SqliteJobs(session, session, () => false), 0, new List<string>());
        SQLitePCL.raw.sqlite3_progress_handler(connection.Handle, 1, OnStep, null);

        await AddAsync("FindFree", () => jobs.FindFreeAsync([Service], Now));
        await AddAsync("Take ready jobs", () => jobs.TakeAsync(new(Service, new(Ready: 0, Due: null), 10, Now, Now)));
        await AddAsync("Take due jobs", () => jobs.TakeAsync(new(Service, new(Ready: null, DateTimeOffset.UnixEpoch), 10, Now, Now)));
        await AddAsync("Rescue", () => jobs.RescueAsync(Service, Now, []));
        await AddAsync("List new rows", () => jobs.ListAsync([new(Key("new"), Now), new(Key("job/new/00001"), Now)]));
        await AddAsync("FindNew", () => jobs.FindNewAsync(Service, ""));
        var job = (await jobs.ListAsync([new(Key("job/queued/00001"))]))[0][0];
        await AddAsync("Yield", () => jobs.YieldAsync(Key("job/queued/00001"), job.Name, job.Label!, Now));
        foreach (var key in new[] { "queued", "new", "scheduled", "retrying", "failed", "none" }.Select(Key))
        {
            await AddAsync($"Take {key}", () => session.RunAsync(_ => SqliteMailboxes.Take(session, new(key, 16, SkipsJobs: true), Now)));
            await AddAsync($"FindPostponed {key}", () => session.RunAsync(_ => SqliteMailboxes.FindPostponed(session, key, Now)));
            await AddAsync($"Count {key}", () => session.RunAsync(_ => SqliteMailboxes.Count(session, key, 10)));
        }

        await AddAsync("ListMail", () => session.RunAsync(_ => SqliteMailboxes.List(session, Key("none"), [""], 10, areDelayed: true)));
        return results;

        async Task AddAsync(string name, Func<Task> run)
        {
            steps = 0;
            await run();
            results.Add($"{name}: {steps}");
        }

        int OnStep(object state)
        {
            steps++;
            return 0;
        }
    }
}
