using System.Net;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.EntityFrameworkCore.Tests.Support;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Transport;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.TestHost;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Npgsql;
using Respawn;

namespace Mesh.EntityFrameworkCore.Tests.Fixtures;

public sealed class FactoryTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private const string ListTables = "select tablename::text from pg_tables where tablename like 'mesh%'";

    [PostgresFact]
    public Task Override_UseSetting_MovesTheNode() => AssertMovesAsync((web, database) => web.UseSetting(OfficeApp.Setting, database));

    [PostgresFact]
    public Task Override_AppConfiguration_MovesTheNode() => AssertMovesAsync((web, database) => Override(web, database));

    [PostgresFact]
    public Task Override_MeshSetting_MovesTheNode() =>
        AssertMovesAsync((web, database) => Override(web, database, "Mesh:Cluster:Postgres"), hasOwnString: false);

    [PostgresFact]
    public Task Override_ApplicationHasNoString_MovesTheNode() =>
        AssertMovesAsync((web, database) => Override(web, database), hasOwnString: false);

    [PostgresFact]
    public Task Override_ReplacedContext_MovesTheNode() =>
        AssertMovesAsync((web, database) => ReplaceContext(web, (_, options) => options.UseNpgsql(database)));

    [PostgresFact]
    public Task Override_ReplacedDataSource_MovesTheNode() => AssertMovesAsync((web, database) => ReplaceContext(
        web.ConfigureTestServices(services => services.AddSingleton(_ => NpgsqlDataSource.Create(database))),
        (services, options) => options.UseNpgsql(services.GetRequiredService<NpgsqlDataSource>())));

    [PostgresFact]
    public async Task Override_ApplicationOnlySends_MovesTheOutbox()
    {
        var database = await postgres.CreateDatabaseAsync();
        await using var worker = new OfficeFactory(database);
        await using var sender = new OfficeFactory(development: null, web => Override(web.UseSetting("OnlySends", "true"), database));
        await worker.Services.ResetMeshAsync();

        await sender.UseDbAsync(db =>
        {
            db.Messages().To<IPorter>("a").Send(porter => porter.Carry("parcel"));
            return db.SaveChangesAsync();
        });
        await worker.Services.WaitForMeshIdleAsync();

        Assert.Equal(["parcel"], worker.Effects.All);
    }

    [PostgresFact]
    public async Task Override_ContextKeepsTheOldDatabase_WarnsAndRefusesTheReset()
    {
        var (development, test) = (await postgres.CreateDatabaseAsync(), await postgres.CreateDatabaseAsync());
        await using var factory = new OfficeFactory(development, web => Override(web.UseSetting("ReadsEarly", "true"), test));

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(
            () => factory.Services.ResetMeshAsync(() => throw new NotSupportedException()));

        Mentions.All(refusal.Message, "DbContext", "builder.UseSetting");
        Assert.Contains(2354, factory.LogEvents);
    }

    [PostgresFact]
    public async Task Reset_NodeTableIsUnreadable_DeletesNothing()
    {
        var database = await postgres.CreateDatabaseAsync();
        await using var factory = new OfficeFactory(database);
        await factory.Mesh.Get<IDesk>("a").Add();
        await QueryAsync(database, "alter table mesh_node rename column address to hidden");

        var timeout = await Assert.ThrowsAsync<TimeoutException>(() => factory.Services.ResetMeshAsync(timeout: TimeSpan.Zero));

        Mentions.All(timeout.Message, PostgresErrorCodes.UndefinedColumn);
        Assert.Equal(["a"], await QueryAsync(database, "select key from mesh_state where service = 'desk'"));
    }

    [PostgresFact]
    public async Task Reset_SchemaEmptiedWhileAMethodRuns_StopsTheMethodFirst()
    {
        var database = await postgres.CreateDatabaseAsync();
        await using var factory = new OfficeFactory(database);
        var running = factory.Mesh.Get<IDesk>("a").Hold(observesToken: true).AsTask();
        await factory.Effects.WaitForAsync("holding");
        await QueryAsync(database, "delete from mesh_schema");

        await factory.Services.ResetMeshAsync(() => Assert.ThrowsAnyAsync<Exception>(() => running));

        Assert.Equal(1, await factory.Mesh.Get<IDesk>("a").Add());
    }

    [PostgresFact]
    public async Task Override_None_RefusesTheDevelopmentDatabase()
    {
        var development = await postgres.CreateDatabaseAsync();
        await using var node = new OfficeFactory(development, _ => { });
        await using var sender = new OfficeFactory(development, web => web.UseSetting("OnlySends", "true"));

        var start = Assert.ThrowsAny<Exception>(() => node.Services);
        var send = await Assert.ThrowsAnyAsync<Exception>(() => sender.UseDbAsync(db =>
        {
            db.Messages().To<IPorter>("a").Send(porter => porter.Carry("parcel"));
            return db.SaveChangesAsync();
        }));

        Assert.All([start, send], refusal => Mentions.All(refusal.Message, "development database", "appsettings.json", "builder.UseSetting"));
        Assert.Empty(await QueryAsync(development, ListTables));
    }

    [PostgresFact]
    public async Task FirstJob_NewFactoryWithoutSweep_Runs()
    {
        await using var factory = new OfficeFactory(await postgres.CreateDatabaseAsync());
        Assert.True(factory.Services.GetRequiredService<StoreConnection>().Sharing.RunsMail("letter"));
        factory.Services.GetRequiredService<MailSweep>().Dispose();

        await factory.Mesh.SendAsync(messages => messages.To<ILetter>("1").Send(letter => letter.StartAsync("first")));

        await factory.Effects.WaitForAsync("first");
    }

    [PostgresFact]
    public async Task Reset_RespawnOrEnsureDeleted_RestoresTheStore()
    {
        var database = await postgres.CreateDatabaseAsync();
        await using var factory = new OfficeFactory(database);
        await factory.UseDbAsync(async db => Assert.True(await db.Database.EnsureCreatedAsync()));
        await AssertIsNewAsync(factory);

        await factory.Services.ResetMeshAsync(() => RespawnAsync(database));
        await AssertIsNewAsync(factory);

        await factory.Services.ResetMeshAsync(() => RecreateAsync(factory));
        await AssertIsNewAsync(factory);

        await RecreateAsync(factory);
        var waitingRead = factory.Services.GetRequiredService<StoreConnection>().Store.ReadAsync(new("desk", "a"), default);
        await factory.Services.ResetMeshAsync();
        Assert.Null((await waitingRead).State);
        await AssertIsNewAsync(factory);

        var kept = (await QueryAsync(database, ListTables)).Except(DataTables.All).Order();
        Assert.Equal(["mesh_index", "mesh_node", "mesh_reply", "mesh_schema"], kept); // mesh_reply only has partitions
    }

    [PostgresFact]
    public async Task Reset_DatabaseDoesNotExistYet_LetsTheTestCreateIt()
    {
        await using var factory = new OfficeFactory($"{await postgres.CreateDatabaseAsync()};Database=missing");

        await Assert.ThrowsAsync<TimeoutException>(
            () => factory.Services.ResetMeshAsync(() => factory.Effects.Released.Task, TimeSpan.Zero));
        await factory.Services.ResetMeshAsync(() => RecreateAsync(factory));

        await AssertIsNewAsync(factory);
    }

    [PostgresFact]
    public async Task Reset_FunctionSeedsAndSends_DeliversOnlyItsMessages()
    {
        var database = await postgres.CreateDatabaseAsync();
        await using var factory = new OfficeFactory(database);
        await factory.UseDbAsync(db => db.Database.EnsureCreatedAsync());
        Func<Task>[] tools =
            [() => QueryAsync(database, "delete from \"Employees\""), () => RespawnAsync(database), () => RecreateAsync(factory)];

        foreach (var empty in tools)
        {
            await factory.Mesh.SendAsync(messages => messages.To<IDesk>("old").Send(desk => desk.Fail()));
            await AssertSeedsAsync(factory, empty);

            Assert.Empty(await QueryAsync(database, "select key from mesh_message"));
        }
    }

    [PostgresFact]
    public async Task Reset_FunctionCreatesTheDatabaseAndSends_DeliversItsMessages()
    {
        await using var factory = new OfficeFactory($"{await postgres.CreateDatabaseAsync()};Database=unseeded");

        await AssertSeedsAsync(factory, () => RecreateAsync(factory));
    }

    [PostgresFact]
    public async Task Reset_FunctionSendsBeforeItCommitsTheTruncation_NamesTheRule()
    {
        await using var factory = new OfficeFactory(await postgres.CreateDatabaseAsync());

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => factory.Services.ResetMeshAsync(
            () => factory.UseDbAsync(async db =>
            {
                await using var transaction = await db.Database.BeginTransactionAsync();
                await db.Database.ExecuteSqlRawAsync("truncate mesh_schema");
                db.Messages().To<IDesk>("a").Send(desk => desk.Note("seed"));
                await db.SaveChangesAsync();
            }),
            TimeSpan.FromMinutes(2)));

        Mentions.All(error.Message, "resetDatabase", "Commit the transaction");
    }

    [PostgresFact]
    public async Task Reset_TestPassesTheApplicationsFile_IsRefused()
    {
        var development = await postgres.CreateDatabaseAsync();
        var copy = new ConfigurationBuilder().AddInMemoryCollection([new(OfficeApp.Setting, development)]).Build();
        await using var factory = new OfficeFactory(development, web => web.UseConfiguration(copy));
        await factory.Mesh.Get<IDesk>("a").Add();

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => factory.Services.ResetMeshAsync());

        Mentions.All(refusal.Message, "appsettings.json", "for tests only");
        Assert.Equal(2, await factory.Mesh.Get<IDesk>("a").Add());
    }

    [PostgresFact]
    public async Task Reset_MethodIgnoresItsToken_TimesOutAndResumesTheNode()
    {
        await using var factory = new OfficeFactory(await postgres.CreateDatabaseAsync());
        await factory.Mesh.SendAsync(messages => messages.To<IDesk>("a").Send(desk => desk.Hold(false, default)));
        await factory.Effects.WaitForAsync("holding");

        var busy = await Assert.ThrowsAsync<TimeoutException>(() => factory.Services.WaitForMeshIdleAsync(TimeSpan.Zero));
        var stuck = await Assert.ThrowsAsync<TimeoutException>(() => factory.Services.ResetMeshAsync(timeout: TimeSpan.Zero));

        Assert.All([busy, stuck], timeout => Mentions.All(timeout.Message, "'desk'"));
        Assert.Equal(1, await factory.Mesh.Get<IDesk>("b").Add());
        factory.Effects.Released.SetResult();
        await factory.Services.ResetMeshAsync();
        Assert.Equal(1, await factory.Mesh.Get<IDesk>("a").Add());
    }

    [PostgresFact]
    public async Task TwoFactories_OneDatabase_RefuseTheReset()
    {
        var database = await postgres.CreateDatabaseAsync();
        await using var first = new OfficeFactory(database);
        await using var second = new OfficeFactory(database);
        await first.Mesh.Get<IDesk>("a").Add();

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => second.Services.ResetMeshAsync());

        Mentions.All(refusal.Message, "its own database");
        Assert.Equal(2, await first.Mesh.Get<IDesk>("a").Add());
    }

    [PostgresFact]
    public async Task TwoFactories_OwnDatabases_RunOnlyTheirOwnJobs()
    {
        await using var first = new OfficeFactory(await postgres.CreateDatabaseAsync());
        await using var second = new OfficeFactory(await postgres.CreateDatabaseAsync());

        await first.Mesh.Get<ILetter>("1").StartAsync("first");
        await second.Mesh.Get<ILetter>("1").StartAsync("second");
        await Task.WhenAll(first.Services.WaitForMeshIdleAsync(), second.Services.WaitForMeshIdleAsync());

        Assert.Equal(("first", "second"), (Assert.Single(first.Effects.All), Assert.Single(second.Effects.All)));
    }

    [PostgresFact]
    public async Task Respawn_WithoutReset_RealNodesNameTheTableAndAFactoryStarts()
    {
        var database = await postgres.CreateDatabaseAsync();
        using (var running = BuildRealNode(database))
        {
            await running.StartAsync();
            var desk = running.Services.GetRequiredService<IMesh>().Get<IDesk>("a");
            await desk.Add();
            await Assert.ThrowsAsync<InvalidOperationException>(() => running.Services.ResetMeshAsync());
            await QueryAsync(database, "delete from mesh_schema; delete from mesh_state"); // TRUNCATE could deadlock with the node

            Mentions.All((await Assert.ThrowsAsync<MeshException>(async () => await desk.Add())).Message, "mesh_schema", "ResetMeshAsync");
            await running.StopAsync();
        }

        await RespawnAsync(database);
        Mentions.All(await GetStartErrorAsync(database), "mesh_schema", "Respawn", "insert into");
        await using var factory = new OfficeFactory(database);
        Assert.Equal(1, await factory.Mesh.Get<IDesk>("a").Add());
    }

    [Fact]
    public async Task NullConnectionString_RealNode_BuildsAndFailsAtStart() =>
        Mentions.All(await GetStartErrorAsync(database: null), "UsePostgresCluster", "null");

    [Fact]
    public async Task NullConnectionString_BuildTool_Starts()
    {
        var (builder, mesh) = (Host.CreateEmptyApplicationBuilder(new()), new MeshBuilder());
        OfficeApp.AddServices(mesh.UsePostgresCluster((string)null!));
        var tool = new RunningProgram("GetDocument.Insider", "/tools", IsTest: false);
        ProgramUnderTest.AddMesh(builder.Services.AddSingleton<Effects>(), new(mesh.Settings), mesh, tool);
        using var host = builder.Build();

        await host.StartAsync();

        Assert.Equal(1, await host.Services.GetRequiredService<IMesh>().Get<IDesk>("a").Add());
        await host.StopAsync();
    }

    private static IHost BuildRealNode(string? database)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Services.AddSingleton<Effects>();
        using var ports = new HeldPorts(); // the default ports may be those of another test
        builder.AddMesh(mesh => OfficeApp.AddServices(mesh
            .UsePostgresCluster(database!)
            .Set("mesh.node.hostname", "127.0.0.1")
            .Set("mesh.node.port", $"{ports.HoldFree(IPAddress.Loopback)}")
            .Set("mesh.node.data-port", "0")
            .Set("petabridge.cmd.port", "0")));
        return builder.Build();
    }

    private static async Task<string> GetStartErrorAsync(string? database)
    {
        using var host = BuildRealNode(database);
        var error = await Assert.ThrowsAnyAsync<Exception>(async () =>
        {
            await host.StartAsync(); // succeeds if the database is slow to answer, and the node then exits
            await host.Services.GetRequiredService<IMeshState>().WaitUntilReadyAsync();
        });
        await host.StopAsync();
        return error.Message;
    }

    private static void Override(IWebHostBuilder web, string value, string key = OfficeApp.Setting) =>
        web.ConfigureAppConfiguration(settings => settings.AddInMemoryCollection([new(key, value)]));

    private static void ReplaceContext(IWebHostBuilder web, Action<IServiceProvider, DbContextOptionsBuilder> configure) =>
        web.ConfigureTestServices(all => all.RemoveAll<IDbContextOptionsConfiguration<OfficeDb>>().AddDbContext<OfficeDb>(configure));

    private static Task RecreateAsync(OfficeFactory factory) => factory.UseDbAsync(async db =>
    {
        await db.Database.EnsureDeletedAsync();
        await db.Database.EnsureCreatedAsync();
    });

    private static async Task RespawnAsync(string database)
    {
        await using var connection = new NpgsqlConnection($"{database};Pooling=false");
        await connection.OpenAsync();
        await (await Respawner.CreateAsync(connection, new() { DbAdapter = DbAdapter.Postgres })).ResetAsync(connection);
    }

    private static async Task<IEnumerable<string>> QueryAsync(string database, string sql)
    {
        await using var connection = new NpgsqlConnection($"{database};Pooling=false");
        return await Dapper.SqlMapper.QueryAsync<string>(connection, sql);
    }

    /// <summary>Uses a table, the outbox, state, an index and a job, with the same keys each time.</summary>
    private static async Task AssertIsNewAsync(OfficeFactory factory)
    {
        factory.Effects.All.Clear();
        await factory.UseDbAsync(db =>
        {
            db.Employees.Add(new(1));
            db.Messages().To<IDesk>("a").Send(desk => desk.Relay(2));
            return db.SaveChangesAsync();
        });
        await factory.Services.WaitForMeshIdleAsync();

        Assert.Equal(["relayed"], factory.Effects.All);
        Assert.Equal(3, await factory.Mesh.Query<IDesk, Tally>().Where(tally => tally.Count == 1).CountAsync());
    }

    /// <summary>Seeds through EF Core and through ADO.NET. The second message causes a change of state, and a job.</summary>
    private static async Task AssertSeedsAsync(OfficeFactory factory, Func<Task> empty)
    {
        await factory.Services.ResetMeshAsync(() => factory.UseDbAsync(async db =>
        {
            await empty();
            factory.Effects.All.Clear();
            await using var transaction = await db.Database.BeginTransactionAsync();
            db.Employees.Add(new(1));
            db.Messages().To<IDesk>("a").Send(desk => desk.Note("seed"));
            await db.SaveChangesAsync();
            await factory.Services.GetRequiredService<IMeshOutbox>().WriteAsync(
                Outbox.ShopApp.Unwrap(transaction), messages => messages.To<IDesk>("a").Send(desk => desk.Relay(0)));
            await transaction.CommitAsync();
        }));

        Assert.Equal(["seed", "relayed"], factory.Effects.All);
        Assert.Equal(2, await factory.Mesh.Get<IDesk>("a").Add());
    }

    private async Task AssertMovesAsync(Action<IWebHostBuilder, string> configure, bool hasOwnString = true)
    {
        var (development, test) = (await postgres.CreateDatabaseAsync(), await postgres.CreateDatabaseAsync());
        await using var factory = new OfficeFactory(hasOwnString ? development : null, web => configure(web, test));

        await factory.Services.ResetMeshAsync();
        await factory.Mesh.Get<IDesk>("a").Add();

        Assert.Equal(["a"], await QueryAsync(test, "select key from mesh_state where service = 'desk'"));
        Assert.Empty(await QueryAsync(development, ListTables));
    }
}
