using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;
using Xunit.Abstractions;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>Checks that the rows and buffers of each hot statement do not grow with a backlog, whatever the statistics say.</summary>
[Collection(PostgresTests.Name)]
public sealed class PostgresCostTests(PostgresServer server, ITestOutputHelper output)
{
    private const int SmallSize = 2_500, LargeSize = 12_500;

    private static readonly string[] PlanModes = ["force_generic_plan", "force_custom_plan"];

    private enum Statistics
    {
        None,
        OfEmptyTables,
        BeforeBacklog,
        Current,
    }

    [StoreFact]
    public Task HotStatements_NoStatistics_DoNotReadTheBacklog() => AssertBoundedAsync(Statistics.None);

    [StoreFact]
    public Task HotStatements_StatisticsOfEmptyTables_DoNotReadTheBacklog() => AssertBoundedAsync(Statistics.OfEmptyTables);

    [StoreFact]
    public Task HotStatements_StatisticsFromBeforeTheBacklog_DoNotReadTheBacklog() => AssertBoundedAsync(Statistics.BeforeBacklog);

    [StoreFact]
    public Task HotStatements_CurrentStatistics_DoNotReadTheBacklog() => AssertBoundedAsync(Statistics.Current);

    private async Task AssertBoundedAsync(Statistics statistics)
    {
        var failures = new List<string>();
        foreach (var skew in Enum.GetValues<Skew>())
        {
            await using var tables = new PostgresTestDatabase(server);
            await tables.PrepareAsync();
            await using var database = new PostgresDatabase(tables.ConnectionString);
            await database.OpenAsync(default);
            var load = new SkewedLoad(tables, database, skew);
            await load.PrepareAsync();
            var recorder = new PlanRecorder(database);
            await recorder.StartAsync();

            await AnalyzeIfAsync(Statistics.OfEmptyTables);
            await load.AddQuietRowsAsync(statistics == Statistics.BeforeBacklog ? 500 : 0);
            await AnalyzeIfAsync(Statistics.BeforeBacklog);
            await MeasureAsync(size: 0); // the session keeps these generic plans until the tables are analyzed
            var (small, large) = (await MeasureAsync(SmallSize), await MeasureAsync(LargeSize));

            foreach (var (name, after) in large)
            {
                var before = small[name];
                var line = $"{name}, {skew}: rows {before.Rows} -> {after.Rows}, buffers {before.Buffers} -> {after.Buffers}";
                output.WriteLine(line);

                // The backlog is five times as large. An index that has gained a level needs more buffers for the same rows.
                if (after.Rows > (1.2 * before.Rows) + 20 || after.Buffers > (1.7 * before.Buffers) + 20)
                {
                    failures.Add($"{line} ({after.Plans})");
                }
            }

            Task AnalyzeIfAsync(Statistics wanted) => statistics == wanted ? load.AnalyzeAsync() : Task.CompletedTask;

            async Task<Dictionary<string, StatementCost>> MeasureAsync(int size)
            {
                await load.GrowAsync(size);
                await AnalyzeIfAsync(Statistics.Current);
                var costs = new Dictionary<string, StatementCost>();
                foreach (var mode in PlanModes)
                {
                    await recorder.SetPlanModeAsync(mode);
                    await load.RunAsync(async (name, operation) => costs.Add($"{name}, {mode}", await recorder.MeasureAsync(operation)));
                }

                return costs;
            }
        }

        Assert.True(failures.Count == 0, string.Join('\n', failures));
    }
}
