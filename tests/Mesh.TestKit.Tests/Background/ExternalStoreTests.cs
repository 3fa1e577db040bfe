using System.Diagnostics;
using Mesh.Keys;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

/// <summary>The test's clock and <c>Settle</c> work with SQLite and PostgreSQL as they do with the store in memory.</summary>
public sealed class ExternalStoreTests(ITestOutputHelper output, PostgresServer postgres)
    : ClusterTest(output), IClassFixture<PostgresServer>
{
    [Fact]
    public Task BackgroundWork_Sqlite_FollowsTheTestsClock() => WithSqliteAsync(CheckAsync);

    [Fact]
    public Task Settle_MessageShowsNoProgressOnSqlite_WaitsHalfASecondForIt() => WithSqliteAsync(async hocon =>
    {
        var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Work.Run = (_, _) => release.Task;
        await using var cluster = await StartAsync(mesh => mesh.AddService<IJobs, JobsService>(), hocon);
        await cluster.Get<IJobs>("a").Send("b", ["held"]);
        await WaitUntilAsync(() => !Work.Started.IsEmpty);

        var watch = Stopwatch.StartNew();
        await cluster.Settle();
        var waited = watch.Elapsed;
        release.SetResult();

        Assert.InRange(waited, TimeSpan.FromMilliseconds(500), TimeSpan.MaxValue);
    });

    [PostgresFact]
    public Task BackgroundWork_Postgres_FollowsTheTestsClock() =>
        CheckAsync($"mesh.state.postgres = \"{postgres.ConnectionTo("public")}\"");

    /// <summary>With an open store, the killed node would keep renewing its row, and the next cluster would leave all messages to it.</summary>
    [PostgresFact]
    public async Task Dispose_KilledNodeOpenedItsStoreLate_ClosesThatStore()
    {
        var (database, waiting) = ($"late_{Guid.NewGuid():N}", new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        var start = MeshTestCluster.StartAsync(1, Clock, mesh => mesh.AddService<IJobs, JobsService>(), new()
        {
            Hocon = $"mesh.state.postgres = \"{postgres.ConnectionTo("public")};Database={database}\"",
            Services = services => services.AddSingleton(Work),
            Timeout = TimeSpan.FromMinutes(1),
            Log = line => _ = line.Contains("Waiting for the state store", StringComparison.Ordinal) && waiting.TrySetResult(),
        });
        await Task.WhenAny(waiting.Task, start);
        await using (var source = NpgsqlDataSource.Create(postgres.ConnectionTo("public")))
        {
            await using var create = source.CreateCommand($"create database {database}");
            await create.ExecuteNonQueryAsync();
        }

        StoreConnection connection;
        await using (var cluster = await start)
        {
            connection = cluster.Nodes[0].Runtime.Connection;
            await cluster.KillNode("node1");
            Assert.True(connection.IsOpen);
        }

        Assert.False(connection.IsOpen);
    }

    private static async Task WithSqliteAsync(Func<string, Task> test)
    {
        var directory = Directory.CreateTempSubdirectory("mesh-test-kit-");
        try
        {
            await test($"mesh.state {{ store = sqlite, directory = \"{directory.FullName.Replace('\\', '/')}\" }}");
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    /// <summary>The second cluster is ahead of the system, and would notice a node that the first cluster has left behind.</summary>
    private async Task CheckAsync(string hocon)
    {
        await RunClusterAsync(hocon, "past");
        Clock.SetUtcNow(TimeProvider.System.GetUtcNow().AddYears(1));
        await RunClusterAsync(hocon, "future");
    }

    private async Task RunClusterAsync(string hocon, string key)
    {
        Work.Started.Clear();
        Work.Run = (job, _) => job == "retried" && !Work.Started.Contains(job) ? Task.FromException(new IOException()) : Task.CompletedTask;
        await using var cluster = await StartAsync(mesh => mesh.AddService<IJobs, JobsService>(), hocon, nodes: 2);
        var jobs = cluster.Get<IJobs>(key);

        await jobs.Schedule("reminder", TimeSpan.FromDays(1));
        await jobs.Send(key, ["retried", "message"]);
        await cluster.Settle();
        Assert.Equal(["message"], await jobs.GetFinished());

        Clock.Advance(TimeSpan.FromHours(1));
        await cluster.Settle();
        Assert.Equal(["message", "retried"], await jobs.GetFinished());

        await cluster.KillOwnerOf<IJobs>(key);
        Clock.Advance(TimeSpan.FromDays(1));
        await cluster.Settle();
        Assert.Equal(["message", "retried", "reminder"], await jobs.GetFinished());
    }
}
