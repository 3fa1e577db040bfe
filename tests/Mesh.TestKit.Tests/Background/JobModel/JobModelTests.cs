using System.Collections.Concurrent;
using System.Globalization;
using Mesh.Tests.Support;
using Npgsql;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background.JobModel;

/// <summary>The rules of a job under random steps. <c>MESH_JOB_SEEDS=1..2000</c> chooses other seeds.</summary>
public sealed class JobModelTests(ITestOutputHelper output, PostgresServer postgres) : IClassFixture<PostgresServer>
{
    /// <summary>The seeds of a group share a cluster, because a start takes longer than a seed.</summary>
    private const int SeedsPerCluster = 10;

    [Fact]
    public Task Jobs_RandomStepsInMemory_KeepTheirRules() => RunAsync(usesPostgres: false, defaultCount: 20);

    [PostgresFact]
    public Task Jobs_RandomStepsInPostgres_KeepTheirRules() => RunAsync(usesPostgres: true, defaultCount: 5);

    private static IEnumerable<int> GetSeeds(int defaultCount)
    {
        var range = (Environment.GetEnvironmentVariable("MESH_JOB_SEEDS") ?? $"1..{defaultCount}").Split("..")
            .Select(text => int.Parse(text, CultureInfo.InvariantCulture)).ToArray();
        return Enumerable.Range(range[0], range[^1] - range[0] + 1);
    }

    private async Task RunAsync(bool usesPostgres, int defaultCount)
    {
        foreach (var seeds in GetSeeds(defaultCount).Chunk(SeedsPerCluster))
        {
            var log = new ConcurrentQueue<string>();
            await using var cluster = new ModelCluster(usesPostgres ? await CreateSchemaAsync() : null, log.Enqueue);
            try
            {
                await cluster.StartAsync();
                foreach (var seed in seeds)
                {
                    await new ModelRun(cluster, seed).RunAsync();
                }
            }
            catch
            {
                output.WriteLine($"The cluster of the seeds {seeds[0]}..{seeds[^1]} has logged:\n{string.Join('\n', log.TakeLast(60))}");
                throw;
            }
        }
    }

    private async Task<string> CreateSchemaAsync()
    {
        var schema = $"model_{Guid.NewGuid():N}";
        await using var source = NpgsqlDataSource.Create(postgres.ConnectionTo(schema));
        await using var create = source.CreateCommand($"create schema {schema}");
        await create.ExecuteNonQueryAsync();
        return postgres.ConnectionTo(schema);
    }
}
