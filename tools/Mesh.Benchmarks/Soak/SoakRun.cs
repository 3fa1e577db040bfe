using System.Collections.Immutable;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Keys;
using Mesh.Benchmarks.Processes;
using Npgsql;

namespace Mesh.Benchmarks.Soak;

/// <summary>Keeps one cluster under the same load for a long time, and samples everything that could grow.</summary>
internal static class SoakRun
{
    private const string Sizes = """
        select sum(bytes) filter (where name = 'mesh_state')::bigint,
               sum(bytes) filter (where name like 'mesh_reply%')::bigint,
               sum(bytes) filter (where name = 'mesh_message')::bigint,
               sum(bytes) filter (where name not in ('mesh_state', 'mesh_message') and name not like 'mesh_reply%')::bigint,
               (select count(*) from mesh_message)
          from (select relname as name, pg_total_relation_size(oid) as bytes from pg_class where relkind = 'r' and relname like 'mesh%') tables
        """;

    internal static async Task<ImmutableArray<SoakSample>> RunAsync(
        Cell load, int intervals, double intervalSeconds, TextWriter progress, CancellationToken cancellationToken)
    {
        await using var cluster = await ContenderCluster.StartAsync(MeshContender.Soak, Plan.Nodes, Plan.Timeout);
        await using var database = NpgsqlDataSource.Create(ClusterDatabase.ConnectionTo(cluster.Place));
        var loaded = new LoadedCluster(cluster, cluster.Nodes[0]);
        var samples = ImmutableArray.CreateBuilder<SoakSample>();
        while (samples.Count < intervals)
        {
            var figures = await loaded.MeasureAsync(load, intervalSeconds, cancellationToken);

            // A forced collection would hide garbage that piles up, so only the last node gets one.
            var resident = cluster.Nodes[..^1].Average(node => Footprint.ResidentBytes(node.Id));
            var heap = await cluster.Nodes[^1].AskAsync<HeapSize>(new MeasureLiveHeap(), Plan.Timeout).WaitAsync(cancellationToken);
            var tables = await MeasureTablesAsync(database, cancellationToken);
            samples.Add(new(figures, resident, heap.Used, tables));
            await progress.WriteLineAsync(
                $"{samples.Count} of {intervals}: {figures.PerSecond:N0}/s, {figures.Failed} failed, resident {resident / 1e6:N0} MB,"
                + $" live {heap.Used / 1e6:N1} MB, {tables}",
                cancellationToken);
        }

        return samples.ToImmutable();
    }

    private static async Task<TableSizes> MeasureTablesAsync(NpgsqlDataSource database, CancellationToken cancellationToken)
    {
        await using var command = database.CreateCommand(Sizes);
        await using var row = await command.ExecuteReaderAsync(cancellationToken);
        await row.ReadAsync(cancellationToken);
        return new(row.GetInt64(0), row.GetInt64(1), row.GetInt64(2), row.GetInt64(3), row.GetInt64(4));
    }
}
