using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Contenders.Postgres;
using Npgsql;

namespace Mesh.Benchmarks.Jobs;

/// <summary>Counts the jobs in a contender's database, whether they wait, run or have ended.</summary>
internal sealed class StoredJobs(ContenderPlace place, string sql)
{
    /// <summary>A key keeps its row while it is in memory, so a count of zero also shows that no job is left in memory.</summary>
    internal static StoredJobs InMesh(ContenderPlace place) => new(place, """
        select count(*) from (select key from mesh_state where service = 'job' union select key from mesh_message where service = 'job') jobs
        """);

    internal static StoredJobs InHangfire(ContenderPlace place) => new(place, "select count(*) from hangfire.job");

    internal async Task<long> CountAsync(CancellationToken cancellationToken)
    {
        await using var connection = new NpgsqlConnection(ClusterDatabase.ConnectionTo(place));
        await connection.OpenAsync(cancellationToken);
        await using var command = new NpgsqlCommand(sql, connection);
        return (long)(await command.ExecuteScalarAsync(cancellationToken))!;
    }
}
