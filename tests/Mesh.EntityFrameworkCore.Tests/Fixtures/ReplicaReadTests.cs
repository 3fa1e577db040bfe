using Mesh.EntityFrameworkCore.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Npgsql;
using Xunit.Abstractions;

namespace Mesh.EntityFrameworkCore.Tests.Fixtures;

/// <summary>In replica mode, a read needs a recent health check. A test cluster's clock runs fast, or stands still.</summary>
public sealed class ReplicaReadTests(SharedPostgres postgres, ITestOutputHelper output) : IClassFixture<SharedPostgres>
{
    /// <summary>Starts several clusters, because only some starts end before the first periodic check.</summary>
    [PostgresFact]
    public async Task Read_AfterStart_Succeeds()
    {
        for (var start = 0; start < 6; start++)
        {
            await using var cluster = await StartAsync(await postgres.CreateDatabaseAsync());

            await AssertEachNodeReadsAsync(cluster);
        }
    }

    [PostgresFact]
    public async Task Read_AfterPassWithSlowDatabase_Succeeds()
    {
        var database = await postgres.CreateDatabaseAsync();
        await using var cluster = await StartAsync(database);
        await OnEachCheckAsync(database, "perform pg_sleep(0.5)");

        await cluster.Pass(TimeSpan.FromSeconds(5.5));

        await AssertEachNodeReadsAsync(cluster);
    }

    [PostgresFact]
    public async Task Read_ChecksFail_IsRejectedUntilTheDatabaseRecovers()
    {
        var database = await postgres.CreateDatabaseAsync();
        await using var cluster = await StartAsync(database);
        await OnEachCheckAsync(database, "raise disk_full");
        await cluster.Pass(TimeSpan.FromSeconds(5.5));
        var desk = cluster.Get<IDesk>("a", new() { Deadline = TimeSpan.FromSeconds(1) });

        await Assert.ThrowsAsync<MeshException>(async () => await desk.CountPapers());
        await OnEachCheckAsync(database, "null");

        await AssertEachNodeReadsAsync(cluster);
    }

    private static Task AssertEachNodeReadsAsync(MeshTestCluster cluster) => Assert.AllAsync(
        Enumerable.Range(0, 100).Select(number => $"{number}").DistinctBy(cluster.OwnerOf<IDesk>),
        async key =>
        {
            await cluster.Get<IDesk>(key).Add();
            Assert.Equal(0, await cluster.Get<IDesk>(key).CountPapers());
        });

    /// <summary>Runs a PL/pgSQL statement in each health check, which inserts a reply with an empty answer.</summary>
    private static async Task OnEachCheckAsync(string database, string statement)
    {
        await using var source = NpgsqlDataSource.Create(database);
        await using var command = source.CreateCommand($"""
            create or replace function on_check() returns trigger language plpgsql as 'begin {statement}; return new; end';
            create or replace trigger on_check before insert on mesh_reply for each row when (new.answer = '') execute function on_check()
            """);
        await command.ExecuteNonQueryAsync();
    }

    private Task<MeshTestCluster> StartAsync(string database) => MeshTestCluster.StartAsync(
        nodes: 2,
        new FakeTimeProvider(),
        mesh => OfficeApp.AddServices(mesh.UsePostgresCluster(database)),
        new()
        {
            Hocon = "mesh.state.store = auto",
            Log = output.WriteLine,
            Timeout = TimeSpan.FromMinutes(1),
            Services = services => services.AddSingleton<Effects>(),
        });
}
