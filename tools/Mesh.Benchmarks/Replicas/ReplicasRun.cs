using System.Diagnostics;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Idle;
using Mesh.Benchmarks.Reports;
using Npgsql;

namespace Mesh.Benchmarks.Replicas;

/// <summary>Measures clusters of replicas without requests, and collects the rows of a table.</summary>
internal sealed class ReplicasRun(
    TimeSpan settle, TimeSpan window, int windows, TimeSpan jitTimeout, int step, CancellationToken cancellationToken)
{
    internal const int SizeBeforeJoin = 7;

    internal static string[] IdleColumns { get; } =
    [
        "build", "replicas", "s to grow", "% of a processor", "% without the JIT thread", "MB", "threads", "connections", "transactions/s",
    ];

    internal static string[] JoinColumns { get; } =
    [
        "build", "stored services", "s measured", "members, CPU s", "without the JIT thread", "of which idle", "new replica, CPU s",
    ];

    internal List<string> Rows { get; } = [];

    /// <summary>Grows one cluster, and measures the mean replica at each size.</summary>
    internal async Task MeasureIdleAsync(string build, int[] sizes)
    {
        using var cluster = new ReplicaCluster(build, services: 1, cancellationToken);

        // This connection is to another database, so it is not counted.
        await using var connection = new NpgsqlConnection($"{BenchmarkServer.Address};Database=postgres");
        await connection.OpenAsync(cancellationToken);
        foreach (var size in sizes)
        {
            var formed = await GrowAndSettleAsync(cluster, size);
            var transactionsBefore = await ReadStatisticAsync(connection, "xact_commit + xact_rollback");
            var watch = Stopwatch.StartNew();
            var uses = await MeasureWindowsAsync(cluster);
            var transactions = await ReadStatisticAsync(connection, "xact_commit + xact_rollback") - transactionsBefore;
            var connections = await ReadStatisticAsync(connection, "numbackends");
            AddRow(
                build,
                $"{size}",
                $"{formed.TotalSeconds:N1}",
                Spread.Of(uses.Select(use => use.Total / use.Elapsed / size * 100)).ToRange("N2"),
                Spread.Of(uses.Select(use => use.WithoutCompiler / use.Elapsed / size * 100)).ToRange("N2"),
                $"{cluster.Replicas.Average(replica => replica.ResidentBytes) / 1e6:N0}",
                $"{cluster.Replicas.Average(replica => replica.ListThreads().Length):N0}",
                $"{connections / size:N1}",
                $"{transactions / watch.Elapsed.TotalSeconds / size:N1}");
        }
    }

    /// <summary>Measures one join for each number of services, from the start of the process until one window after the join.</summary>
    internal async Task MeasureJoinsAsync(string build, int[] serviceCounts)
    {
        foreach (var services in serviceCounts)
        {
            using var cluster = new ReplicaCluster(build, services, cancellationToken);
            await GrowAndSettleAsync(cluster, SizeBeforeJoin);
            var idleRate = Spread.Of((await MeasureWindowsAsync(cluster)).Select(use => use.WithoutCompiler / use.Elapsed)).Median;
            var members = await cluster.MeasureAsync(async () =>
            {
                await cluster.GrowAsync(SizeBeforeJoin + 1);
                await Task.Delay(window, cancellationToken);
            });
            var joiner = await cluster.ReadAsync([cluster.Replicas[^1]]);
            AddRow(
                build,
                $"{services}",
                $"{members.Elapsed:N1}",
                $"{members.Total:N2}",
                $"{members.WithoutCompiler:N2}",
                $"{idleRate * members.Elapsed:N2}",
                $"{joiner.Total:N2}");
        }
    }

    /// <summary>Returns the time that the growth took.</summary>
    private async Task<TimeSpan> GrowAndSettleAsync(ReplicaCluster cluster, int size)
    {
        var watch = Stopwatch.StartNew();
        while (cluster.Replicas.Count < size)
        {
            await cluster.GrowAsync(Math.Min(size, cluster.Replicas.Count + step));
        }

        watch.Stop();
        await Task.Delay(settle, cancellationToken);
        return watch.Elapsed;
    }

    private async Task<List<ProcessorUse>> MeasureWindowsAsync(ReplicaCluster cluster)
    {
        var uses = new List<ProcessorUse>();
        var quiet = new QuietWindows(jitTimeout);
        while (uses.Count < windows)
        {
            uses.Add(await quiet.MeasureAsync(
                () => cluster.MeasureAsync(() => Task.Delay(window, cancellationToken)),
                use => (use.Total - use.WithoutCompiler) / use.Elapsed / cluster.Replicas.Count * 100));
        }

        return uses;
    }

    private async Task<double> ReadStatisticAsync(NpgsqlConnection connection, string expression)
    {
        await using var command = new NpgsqlCommand(
            $"select {expression} from pg_stat_database where datname = '{ReplicaCluster.DatabaseName}'", connection);
        return Convert.ToDouble(await command.ExecuteScalarAsync(cancellationToken), null);
    }

    private void AddRow(string build, params string[] cells)
    {
        Rows.Add(Report.Row(cells.Prepend(new DirectoryInfo(build).Name)));
        Console.Error.WriteLine(Rows[^1]);
    }
}
