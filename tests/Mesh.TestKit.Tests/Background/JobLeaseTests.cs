using Mesh.Background;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Telemetry;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Npgsql;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

/// <summary>Jobs that are canceled, deleted or interrupted while a worker runs them, in each store.</summary>
public sealed class JobLeaseTests(ITestOutputHelper output, PostgresServer postgres) : JobClusterTest(output), IClassFixture<PostgresServer>
{
    private DirectoryInfo? _directory;

    private IJobTables Tables => Cluster.Nodes[0].Store!.BackgroundJobs.Tables;

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        _directory?.Delete(recursive: true);
    }

    [Theory]
    [InlineData("memory")]
    [InlineData("sqlite")]
    public async Task RunningJob_FailsAfterItsCancellationOrItsEnd_IsNotRetried(string store)
    {
        await StartInAsync(store);
        var (canceled, ended) = (await EnqueueAsync("hold and fail"), await EnqueueAsync("hold and fail"));
        await WaitForStartsAsync(2);

        await CancelAsync(canceled);
        await DeleteAsync(ended);
        await ReleaseAsync();
        await PassAsync(Hour);

        Assert.Equal(2, Work.Started.Count);
        await AssertJobAsync(canceled, MeshJobState.Canceled, attempts: 1);
        Assert.Null(await Cluster.Background.FindJobAsync(Service, ended));
    }

    [PostgresFact]
    public Task RunningJob_FailsAfterItsCancellationOrItsEndInPostgres_IsNotRetried() =>
        RunningJob_FailsAfterItsCancellationOrItsEnd_IsNotRetried("postgres");

    [Theory]
    [InlineData("memory")]
    [InlineData("sqlite")]
    public async Task LongJob_ClockJumpsAndThenItsNodeIsKilled_RunsAgainOnlyAfterTheKill(string store)
    {
        await StartInAsync(store);
        var id = await EnqueueAsync("hold");
        await WaitForStartsAsync(1);
        await Cluster.StartNode();

        await PassAsync(30 * Minute);
        await WaitUntilAsync(async () => (await FindRowAsync(id)).LeaseUntil > Clock.GetUtcNow());
        Assert.True((await FindRowAsync(id)).LeaseUntil <= Clock.GetUtcNow().AddSeconds(30));
        Assert.Single(Work.Started);

        await Cluster.KillNode("node1");
        await WaitForStartsAsync(2);
        await ReleaseAsync();

        Assert.Equal(2, Work.Started.Count);
        await AssertJobAsync(id, MeshJobState.Succeeded, attempts: 2);
    }

    [PostgresFact]
    public Task LongJob_ClockJumpsAndThenItsNodeIsKilledInPostgres_RunsAgainOnlyAfterTheKill() =>
        LongJob_ClockJumpsAndThenItsNodeIsKilled_RunsAgainOnlyAfterTheKill("postgres");

    [PostgresFact]
    public async Task LeaseClock_NodeHasAnotherTime_FollowsTheDatabaseOnlyWithTheSetting()
    {
        await StartInAsync("postgres");
        var (nodeClock, running) = (new FakeTimeProvider(), Cluster.Nodes[0]);
        var (node, settings) = (new NodeContext("slow", nodeClock, NullLogger.Instance), running.Services.GetRequiredService<KeySettings>());
        var byNode = new LeaseClock(node, running.Runtime.Connection, settings with { UsesDatabaseClock = false });
        var byDatabase = new LeaseClock(node, running.Runtime.Connection, settings with { UsesDatabaseClock = true });

        var before = await Tables.ReadClockAsync();
        var first = await byDatabase.ReadAsync(CancellationToken.None);
        nodeClock.Advance(Hour);
        var second = await byDatabase.ReadAsync(CancellationToken.None);

        Assert.InRange(first, before, second);
        Assert.InRange(second, first, await Tables.ReadClockAsync());
        Assert.Equal(nodeClock.GetUtcNow(), await byNode.ReadAsync(CancellationToken.None));
    }

    /// <summary>The test kit ends the leases of a killed node at once, so this test takes a lease that nobody renews.</summary>
    [Fact]
    public async Task Lease_OfAnUnknownWorker_HoldsTheJobUntilItExpires()
    {
        await StartReportsAsync();
        await Cluster.PauseAsync(PauseTarget.Service(Service));
        var (id, now) = (await EnqueueAsync("job"), Clock.GetUtcNow());
        Assert.Single(await Tables.TakeAsync(new(Service, new(Ready: 0, Due: null), 1, now, now.AddSeconds(30))));
        await Cluster.ResumeAsync(PauseTarget.Service(Service));

        await PassAsync(TimeSpan.FromSeconds(29));
        Assert.Empty(Work.Started);
        await PassAsync(TimeSpan.FromSeconds(1));
        await WaitForStartsAsync(1);
        await Cluster.WaitUntilIdleAsync();

        await AssertJobAsync(id, MeshJobState.Succeeded, attempts: 2);
    }

    [Fact]
    public async Task Renewal_RowIsGone_SignalsTheTokenOfTheJob()
    {
        await StartReportsAsync();
        await DeleteAsync(await EnqueueAsync("hold"));

        await PassAsync(TimeSpan.FromSeconds(10));
        await Cluster.WaitUntilIdleAsync();

        Assert.True(IsLogged("Job lost its lease"));
        Assert.Empty(Cluster.Database.Tables.AllMail);
    }

    private async Task<StoredMessage> FindRowAsync(string id) => Assert.Single((await Tables.ListAsync([new(new(Service, id))]))[0]);

    /// <summary>Ends a job as a node does that cannot reach the job's worker.</summary>
    private async Task DeleteAsync(string id)
    {
        var row = await FindRowAsync(id);
        Assert.Equal([true], await Tables.EndAsync([new(new(Service, id), row.Name, Record: null)]));
    }

    private async Task StartInAsync(string store)
    {
        var hocon = "";
        if (store == "sqlite")
        {
            _directory = Directory.CreateTempSubdirectory("mesh-jobs-");
            hocon = $"mesh.state {{ always-open = on, store = sqlite, directory = \"{_directory.FullName.Replace('\\', '/')}\" }}";
        }
        else if (store == "postgres")
        {
            var schema = $"jobs_{Guid.NewGuid():N}";
            await using var source = NpgsqlDataSource.Create(postgres.ConnectionTo(schema));
            await using var create = source.CreateCommand($"create schema {schema}");
            await create.ExecuteNonQueryAsync();
            hocon = $"mesh.state {{ always-open = on, postgres = \"{postgres.ConnectionTo(schema)}\" }}";
        }

        await StartReportsAsync(hocon: hocon);
    }
}
