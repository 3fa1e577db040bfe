using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Processes;
using Npgsql;

namespace Mesh.Benchmarks.Backlogs;

/// <summary>The only process of a contender, and its database.</summary>
internal sealed class BacklogProcess(string name, ContenderCluster cluster, CancellationToken cancellationToken) : IAsyncDisposable
{
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    internal string Name => name;

    internal static async Task<BacklogProcess> StartAsync(IContender contender, CancellationToken cancellationToken) =>
        new(contender.Name, await ContenderCluster.StartAsync(contender, nodes: 1, RequestTimeout), cancellationToken);

    internal Task<T> AskAsync<T>(NodeCommand command)
        where T : NodeAnswer => cluster.Nodes[0].AskAsync<T>(command, CommandTimeout).WaitAsync(cancellationToken);

    /// <summary>Enqueues jobs that cannot end, and waits until Mesh's limit has received them.</summary>
    internal async Task CreateBacklogAsync(int first, int count)
    {
        Console.Error.WriteLine($"{name}: enqueuing {count:N0}");
        await AskAsync<NodeHasFinished>(new CreateBacklog(first, count));
        if (name == MeshContender.Jobs.Name)
        {
            await WaitForEmptyMailboxesAsync();
        }

        await QueryAsync("analyze"); // otherwise the plans depend on when autovacuum has last run
    }

    internal Task WaitForEmptyMailboxesAsync() => Probes
        .UntilAsync(async () => await QueryAsync("select 1 from mesh_message limit 1") == 0, cancellationToken)
        .WaitAsync(CommandTimeout, cancellationToken);

    /// <summary>Runs a statement, and returns its number; 0 if it returns no row.</summary>
    internal async Task<double> QueryAsync(string sql)
    {
        await using var connection = new NpgsqlConnection($"{ClusterDatabase.ConnectionTo(cluster.Place)};Command Timeout=300");
        await connection.OpenAsync(cancellationToken);
        await using var command = new NpgsqlCommand(sql, connection);
        return Convert.ToDouble(await command.ExecuteScalarAsync(cancellationToken), null);
    }

    public ValueTask DisposeAsync() => cluster.DisposeAsync();
}
