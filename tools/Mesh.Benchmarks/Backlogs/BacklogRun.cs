using System.Diagnostics;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Jobs;

namespace Mesh.Benchmarks.Backlogs;

/// <summary>The measurements with a backlog. Each returns the cells of a table, whose first row is the header.</summary>
/// <param name="contenders">The contenders.</param>
/// <param name="size">The number of jobs or messages.</param>
/// <param name="window">The duration of one sample.</param>
/// <param name="cancellationToken">Cancels the run.</param>
internal sealed class BacklogRun(IReadOnlyList<IContender> contenders, int size, TimeSpan window, CancellationToken cancellationToken)
{
    private const int Rounds = 3;
    private const int DiskWarmUp = 1_000;

    /// <summary>Measures how busy the workers are. The contenders take turns, and the workers of the others are held meanwhile.</summary>
    internal async Task<List<string[]>> MeasureWorkersAsync()
    {
        var processes = new List<BacklogProcess>();
        var samples = new List<(string Name, WorkerFigures Figures)>();
        try
        {
            foreach (var contender in contenders)
            {
                processes.Add(await BacklogProcess.StartAsync(contender, cancellationToken));
                await processes[^1].CreateBacklogAsync(0, size);
            }

            for (var round = 0; round < Rounds; round++, processes.Reverse())
            {
                foreach (var process in processes)
                {
                    samples.Add((process.Name, await process.AskAsync<WorkerFigures>(new MeasureWorkers(window))));
                }
            }
        }
        finally
        {
            await Task.WhenAll(processes.Select(process => process.DisposeAsync().AsTask()));
        }

        return
        [
            ["contender", "workers busy, %", "jobs/s", "most jobs at a time", "repeated runs"],
            .. samples.GroupBy(sample => sample.Name, sample => sample.Figures).Select(rounds => new[]
            {
                rounds.Key,
                Spread.Of(rounds.Select(round => 100 * round.BusyWorkers / IJobNode.Workers)).ToRange("N1"),
                Spread.Of(rounds.Select(round => round.PerSecond)).ToRange("N1"),
                $"{rounds.Max(round => round.MaxRunning)}",
                $"{rounds.Sum(round => round.Repeats)}",
            }),
        ];
    }

    /// <summary>Counts commits while no job ends. The running jobs are sampled separately, because they renew their leases.</summary>
    internal async Task<List<string[]>> MeasureWaitingAsync()
    {
        const string Transactions = "select txid_snapshot_xmax(txid_current_snapshot())";
        var versions =
            $"select coalesce(sum(version), 0) from mesh_state where key not in (select generate_series(0, {IJobNode.Workers - 1})::text)";
        List<string[]> rows = [["contender", "jobs", "commits/s, except of running jobs", "writing transactions/s"]];
        foreach (var contender in contenders)
        {
            await using var process = await BacklogProcess.StartAsync(contender, cancellationToken);
            await SampleAsync(process, "none");
            await process.CreateBacklogAsync(0, IJobNode.Workers);
            await SampleAsync(process, $"{IJobNode.Workers} running");
            await process.CreateBacklogAsync(IJobNode.Workers, size);
            await SampleAsync(process, $"{IJobNode.Workers} running, {size:N0} waiting");
        }

        return rows;

        async Task SampleAsync(BacklogProcess process, string jobs)
        {
            await Task.Delay(window / 4, cancellationToken);
            var watch = Stopwatch.StartNew();
            var (transactions, commits) = (await process.QueryAsync(Transactions), await process.QueryAsync(versions));
            await Task.Delay(window, cancellationToken);
            var seconds = watch.Elapsed.TotalSeconds;
            transactions = await process.QueryAsync(Transactions) - transactions;
            commits = await process.QueryAsync(versions) - commits;
            rows.Add([process.Name, jobs, $"{commits / seconds:N1}", $"{transactions / seconds:N1}"]);
        }
    }

    /// <summary>Measures the application's queries without a backlog, and while a backlog drains.</summary>
    internal async Task<List<string[]>> MeasureQueriesAsync()
    {
        await using var process = await BacklogProcess.StartAsync(contenders[0], cancellationToken);
        await process.AskAsync<QueryFigures>(new MeasureQueries(Messages: 0, window / 4));
        return
        [
            [
                "messages", "left at the end", "messages/s", "most connections of messages", "failed queries", "median query, ms",
                "slowest query, ms", "slowest opening of a connection, ms",
            ],
            await SampleAsync(0),
            await SampleAsync(size),
        ];

        async Task<string[]> SampleAsync(int messages)
        {
            var figures = await process.AskAsync<QueryFigures>(new MeasureQueries(messages, window));
            var times = Spread.Of(figures.Queries.Select(query => query.TotalTime.TotalMilliseconds));
            return
            [
                $"{messages:N0}", $"{figures.MessagesLeft:N0}", $"{figures.MessagesPerSecond:N0}", $"{figures.MaxConnections}",
                $"{figures.Queries.Count(query => query.HasFailed)} of {figures.Queries.Length}", $"{times.Median:N1}", $"{times.Most:N1}",
                $"{figures.Queries.Max(query => query.OpenTime.TotalMilliseconds):N1}",
            ];
        }
    }

    /// <summary>Measures the bytes of each job or message. The warm-up creates the receivers' rows.</summary>
    internal async Task<List<string[]>> MeasureDiskAsync()
    {
        const string Wal = "select pg_current_wal_insert_lsn() - '0/0'";
        const string Space = "select sum(pg_total_relation_size(relid)) from pg_stat_user_tables where relname not like 'mesh_reply%'";
        List<string[]> rows = [["contender", "WAL, KB", "growth of the files, KB", "kept after VACUUM FULL, KB", "while it waits, KB"]];
        foreach (var contender in contenders)
        {
            await using var process = await BacklogProcess.StartAsync(contender, cancellationToken);
            await RunAsync(process, DiskWarmUp);
            var spaceBefore = await CompactAsync(process);
            var walBefore = await process.QueryAsync(Wal);
            await RunAsync(process, size);
            var wal = await process.QueryAsync(Wal) - walBefore;
            var growth = await process.QueryAsync(Space) - spaceBefore;
            var spaceAfter = await CompactAsync(process);
            await process.CreateBacklogAsync(DiskWarmUp + size, size);
            var waiting = await process.QueryAsync(Space) - spaceAfter;
            double[] totals = [wal, growth, spaceAfter - spaceBefore, waiting];
            rows.Add([process.Name, .. totals.Select(bytes => $"{bytes / size / 1_000:N2}")]);
        }

        return rows;

        async Task RunAsync(BacklogProcess process, int count)
        {
            await process.AskAsync<JobResults>(new RunJobs(count, Milliseconds: 0));
            await Task.Delay(TimeSpan.FromSeconds(1), cancellationToken); // the last jobs store their results
            await process.WaitForEmptyMailboxesAsync();
        }

        static async Task<double> CompactAsync(BacklogProcess process)
        {
            await process.QueryAsync("vacuum full");
            return await process.QueryAsync(Space);
        }
    }
}
