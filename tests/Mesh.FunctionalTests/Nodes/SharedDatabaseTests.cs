using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using static Mesh.FunctionalTests.Nodes.DurableServiceTests;

namespace Mesh.FunctionalTests.Nodes;

/// <summary>Two copies of an application that have one store and no common seeds.</summary>
public sealed class SharedDatabaseTests(PostgresServer postgres) : IClassFixture<PostgresServer>, IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("mesh-state-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [PostgresFact]
    public Task Read_AnotherClusterUsesTheDatabase_IsNeverStale() =>
        AssertReadsAreCurrentAsync($"mesh.state.postgres = \"{postgres.ConnectionTo("public")}\"");

    [Fact]
    public Task Read_AnotherClusterUsesTheSqliteFile_IsNeverStale() =>
        AssertReadsAreCurrentAsync($"mesh.state.directory = \"{_directory.Replace('\\', '/')}\"");

    [Fact]
    public async Task NodeTable_NodeHasExitedAndItsHostStillRuns_HasNoRow()
    {
        await using var cluster = await StartAsync($"mesh.state.directory = \"{_directory.Replace('\\', '/')}\"");
        await GetNotes(cluster, "anna").Add("1");
        var table = cluster[0].Services.GetRequiredService<StoreConnection>().Store.Nodes!;
        Assert.Single(await table.ListAsync());

        cluster[0].Services.GetRequiredService<MeshRuntime>().Lifecycle.Leave();

        await Eventually.Async(async () => (await table.ListAsync()).Count == 0, () => "the row remains", Patience);
    }

    private static async Task AssertReadsAreCurrentAsync(string hocon)
    {
        await using var first = await StartAsync(hocon);
        await GetNotes(first, "busy").Add("1");
        await GetNotes(first, "idle").Add("1");

        await using (var second = await StartAsync(hocon))
        {
            await GetNotes(second, "busy").Add("2");
            await GetNotes(second, "idle").Add("2");
            await Eventually.Async(() => HasAlarm(first) && HasAlarm(second), () => "a cluster has no alarm", Patience);

            Assert.Equal(["1", "2"], await GetNotes(first, "busy").Show());
            await GetNotes(first, "busy").Add("3");
            Assert.Equal(["1", "2", "3"], await GetNotes(second, "busy").Show());
            Assert.True(second[0].State.Readiness.IsReady);
        }

        await Eventually.Async(() => !HasAlarm(first), () => "the alarm remains", Patience);
        Assert.Equal(["1", "2"], await GetNotes(first, "idle").Show());
    }

    private static Task<TestCluster> StartAsync(string hocon) =>
        TestCluster.StartAsync(1, mesh => mesh.AddService<INotes, NotesService>(), hocon);

    private static bool HasAlarm(TestCluster cluster) => cluster[0].State.Alarms.Any(alarm => alarm.Kind == "store-shared");

    private static INotes GetNotes(TestCluster cluster, string key) => cluster[0].Services.GetRequiredService<IMesh>().Get<INotes>(key);
}
