using Akka.Actor;
using Akka.Persistence.Sql.Hosting;
using LinqToDB;
using Mesh.Coexistence.Tests.Hosting;
using Mesh.Coexistence.Tests.Recipes;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Npgsql;

namespace Mesh.Coexistence.Tests.Journal;

/// <summary>Services append to the journal of the real Akka.Persistence.Sql. <c>tests/AkkaBank.Drills</c> adds kills and restarts.</summary>
public sealed class JournalTests(PostgresServer postgres) : IClassFixture<PostgresServer>
{
    private const string OwnNames = """
        default {
          schema-name = Events
          journal { table-name = log, columns { ordering = position, message = Body, persistence-id = stream } }
          tag { table-name = labels, columns.tag-value = label }
        }
        """;

    [PostgresTheory]
    [InlineData("", "journal")]
    [InlineData("tag-write-mode = Csv, tag-read-mode = Csv, tag-separator = \"|\"", "journal")]
    [InlineData("tag-write-mode = Both, provider-name = \"PostgreSQL.9.5\"", "journal")]
    [InlineData("table-mapping = postgresql, delete-compatibility-mode = true", "event_journal")]
    [InlineData(OwnNames, "\"Events\".log")]
    public async Task Append_AfterAnActorsEvents_WritesTheSameRowsAndContinuesTheNumbers(string settings, string table)
    {
        await using var rig = await JournalRig.CreateAsync(postgres, settings);
        await rig.RunAsync("create schema \"Events\"");
        await rig.RunActorAsync("anna", 5, 2);
        var till = (await rig.StartNodeAsync()).Get<ITill>("anna");

        Assert.Equal(7, await till.GetBalance());
        Assert.Equal(14, await till.Add([5, 2]));

        Assert.Equal((19, 19), (await rig.RunActorAsync("anna", 5), await rig.RunActorAsync("anna")));
        Assert.Equal([(1, 5), (2, 2), (3, 5), (4, 2), (5, 5)], (await rig.ProjectAsync("money", 5)).Select(one => ((int)one.Number, (int)one.Cents)));
        const string Varying = "'{ordering,position,sequence_number,sequence_nr,created,created_at,writer_uuid}'::text[]";
        Assert.Equal("2", await rig.RunAsync($"select count(distinct to_jsonb(j) - {Varying}) from {table} j"));
    }

    [PostgresFact]
    public async Task Append_EventsWereDeleted_ContinuesAfterTheDeletedNumbers()
    {
        await using var rig = await JournalRig.CreateAsync(postgres, "delete-compatibility-mode = true");
        var mesh = await rig.StartNodeAsync(); // no actor has made the plugin create its tables
        await rig.RunActorAsync("marked", 1, 2);
        await rig.RunAsync("delete from journal where sequence_number = 1; update journal set deleted = true");
        await rig.RunAsync("insert into journal_metadata values ('account-moved', 40)");

        await Assert.ThrowsAsync<MeshException>(async () => await mesh.Get<ITill>("marked").AddWithoutRecovery(7));
        await mesh.Get<ITill>("marked").Add([7]);
        await mesh.Get<ITill>("moved").Add([8]);

        Assert.Equal("2 3 41", await rig.ReadNumbersAsync());
        Assert.Equal((7, 8), (await rig.RunActorAsync("marked"), await rig.RunActorAsync("moved")));
    }

    [PostgresFact]
    public async Task Append_MethodOrCommitFails_StoresNothing()
    {
        await using var rig = await JournalRig.CreateAsync(postgres);
        var till = (await rig.StartNodeAsync()).Get<ITill>("anna");
        await till.Add([1]);

        await Assert.ThrowsAsync<MeshException>(async () => await till.AddAndThrow(10));
        await Assert.ThrowsAsync<MeshException>(async () => await till.AddInRead());
        await till.Add([2]);
        Assert.Equal("2", await rig.RunAsync("select max(ordering) from journal")); // no gap delays a projection

        await rig.RunAsync("alter table tags add check (tag <> 'refused')");
        var (first, refused, last) = (till.Add([3]).AsTask(), till.AddWithTag(100, "refused").AsTask(), till.Add([4]).AsTask());
        Assert.Equal("state-refused", (await Assert.ThrowsAsync<MeshException>(() => refused)).Code);
        await Task.WhenAll(first, last);

        Assert.Equal("1 2 3 4", await rig.ReadNumbersAsync());
        Assert.Equal((10, 10), (await till.GetBalance(), await rig.RunActorAsync("anna")));
        Assert.Equal(10, (await rig.ProjectAsync("deposit", 4)).Sum(one => one.Cents));
    }

    [PostgresFact]
    public async Task Append_RequestIsRepeatedOrConnectionsAreLost_AppendsOnce()
    {
        await using var rig = await JournalRig.CreateAsync(postgres);
        var mesh = await rig.StartNodeAsync();
        var repeated = mesh.Get<ITill>("anna", new() { RequestId = "first" });
        Assert.Equal((5, 5), (await repeated.Add([5]), await repeated.Add([5])));

        // The first commit that inserts the second event loses its connection. A sequence survives the rollback.
        await rig.RunAsync("""
            create sequence attempts;
            create function fail_once() returns trigger language plpgsql as
              $$ begin if nextval('attempts') = 1 then perform pg_terminate_backend(pg_backend_pid()); end if; return new; end $$;
            create trigger fail_once after insert on journal for each row execute function fail_once()
            """);
        Assert.Equal(7, await mesh.Get<ITill>("anna").Add([2]));

        Assert.Equal(("1 2", "2"), (await rig.ReadNumbersAsync(), await rig.RunAsync("select last_value from attempts")));
    }

    [PostgresFact]
    public async Task Append_ManyCallsAndMessagesShareCommits_KeepsEachKeysOrderAndTags()
    {
        await using var rig = await JournalRig.CreateAsync(postgres);
        var mesh = await rig.StartNodeAsync();
        var tills = Enumerable.Range(0, 10).Select(number => mesh.Get<ITill>($"{number}")).ToArray();

        await Task.WhenAll(
            from cents in Enumerable.Range(1, 60)
            from till in tills
            select (cents % 3) switch
            {
                0 => till.AddByMessage(cents).AsTask(),
                1 => till.AddWithTag(cents, "own").AsTask(),
                _ => till.Add([cents, 0]).AsTask(),
            });

        var (deposits, own) = (await rig.ProjectAsync("deposit", 600), await rig.ProjectAsync("own", 200));
        Assert.All(own, one => Assert.Equal(1, one.Cents % 3));
        Assert.All(deposits, one => Assert.NotEqual(1, one.Cents % 3));
        Assert.All(deposits.GroupBy(one => one.Id), key => Assert.Equal(key.OrderBy(one => one.Number), key));
        Assert.All(deposits.Concat(own).GroupBy(one => one.Id), key => Assert.Equal(Enumerable.Range(1, 80), key.Select(one => (int)one.Number).Order()));
        Assert.Equal((1830, 1830), (await tills[0].GetBalance(), await rig.RunActorAsync("0")));
        Assert.Equal("True", await rig.RunAsync("select count(distinct xmin::text) < 600 and max(ordering) = 800 from journal"));
    }

    [PostgresFact]
    public async Task Append_ActorHasWrittenMeanwhile_RecoversOrFails()
    {
        await using var rig = await JournalRig.CreateAsync(postgres);
        var node = await rig.Nodes.StartAsync(rig.Configure, rig.AddServices);
        var till = node.Services.GetRequiredService<IMesh>().Get<ITill>("anna");
        await till.Add([1]);
        await rig.RunActorAsync("anna", 10);

        await Assert.ThrowsAsync<MeshException>(async () => await till.AddWithoutRecovery(1000));
        await Assert.ThrowsAsync<MeshException>(async () => await till.AddWithoutRecovery(1000));
        Assert.Contains("another writer has stored events or a snapshot up to the sequence number 2", rig.Nodes.AllLogs, StringComparison.Ordinal);
        Assert.Equal(13, await till.Add([2]));

        // The entity moves back to its actor, and then to the service again.
        await rig.Nodes.StopAsync(node);
        await rig.RunActorAsync("anna", 100);
        till = (await rig.StartNodeAsync()).Get<ITill>("anna");
        Assert.Equal((113, 116), (await till.GetBalance(), await till.Add([3])));
        Assert.Equal(116, await rig.RunActorAsync("anna"));
        Assert.Equal(("1 2 3 4 5", "5"), (await rig.ReadNumbersAsync(), await rig.RunAsync("select max(ordering) from journal")));
    }

    [PostgresFact]
    public async Task Append_RecoveryDiscardsTheLastWriter_TakesAnotherWriterId()
    {
        await using var rig = await JournalRig.CreateAsync(postgres);
        await rig.RunActorAsync("anna", 1, 2, 4);
        await rig.RunAsync("update journal set writer_uuid = 'another node' where sequence_number = 2");
        var recovered = await rig.RunActorAsync("anna");
        var till = (await rig.StartNodeAsync()).Get<ITill>("anna");

        await Task.WhenAll(till.Add([10]).AsTask(), till.Add([20]).AsTask());
        await till.Add([40]);

        Assert.Equal((recovered + 70, recovered + 70), (await till.GetBalance(), await rig.RunActorAsync("anna")));
        Assert.Equal("3", await rig.RunAsync("select count(distinct writer_uuid) from journal"));
    }

    [PostgresFact]
    public async Task Append_KeyWasDeleted_ContinuesTheNumbers()
    {
        await using var rig = await JournalRig.CreateAsync(postgres);
        var till = (await rig.StartNodeAsync()).Get<ITill>("anna");

        await till.Add([1]);
        await till.AddAndDelete(2);
        Assert.Equal("0", await rig.RunAsync("select count(state) from mesh_state where service = 'till'"));

        Assert.Equal(4, await till.Add([4]));
        Assert.Equal("1 2 3", await rig.ReadNumbersAsync());
    }

    [PostgresFact]
    public async Task Append_ThroughADependencyAndWithATransaction_SharesTheCommitWithTheTables()
    {
        await using var rig = await JournalRig.CreateAsync(postgres);
        await rig.RunAsync("create table audit (id int primary key deferrable initially deferred)");
        var till = (await rig.StartNodeAsync()).Get<IAuditedTill>("anna");

        await till.Add(1, auditId: 1);
        await Assert.ThrowsAsync<MeshException>(async () => await till.Add(2, auditId: 1));
        await till.Add(3, auditId: 2);

        Assert.Equal([("audited-anna", 1, 1), ("audited-anna", 2, 3)], await rig.ProjectAsync("deposit", 2));
    }

    [PostgresFact]
    public async Task Route_FloodOfTells_AppendsEachEventInOrder()
    {
        await using var nodes = new RealNodes { Postgres = await RealNodes.CreateDatabaseAsync(postgres, "flood") };
        await using var source = NpgsqlDataSource.Create(nodes.Postgres);
        var options = new DataOptions().UseDataProvider(LinqToDB.DataProvider.PostgreSQL.PostgreSQLTools.GetDataProvider(
            LinqToDB.DataProvider.PostgreSQL.PostgreSQLVersion.v15)).UseProvider(ProviderName.PostgreSQL15).UseConnectionFactory(_ => source.CreateConnection());
        var node = await nodes.StartAsync(
            mesh => AddAccounts(mesh).ConfigureAkka(akka => akka.WithSqlPersistence(options))
                .AddRoute<AccountActor, IAccount>(route => route.On<Deposit>(m => m.Account).Call((account, m) => account.Deposit(m.Cents))),
            services => services.AddSingleton<AccountRecovery>());
        var accounts = node.GetActor<AccountActor>();

        for (var cents = 1; cents < 200; cents++)
        {
            accounts.Tell(new Deposit("anna", cents), ActorRefs.NoSender);
        }

        Assert.Equal(new Balance(20_100), await accounts.Ask<Balance>(new Deposit("anna", 200), RealNodes.Patience));
        await using var count = source.CreateCommand(
            "select count(*) from journal where sequence_number = ordering and convert_from(message, 'UTF8') like '%\"Cents\":' || ordering || '}'");
        Assert.Equal(200L, await count.ExecuteScalarAsync());
    }

    [PostgresTheory]
    [InlineData("another database", "the journal is in another database")]
    [InlineData("another provider", "the journal's provider is 'SQLite.MS'")]
    [InlineData("another plugin", "is not a journal of Akka.Persistence.Sql")]
    [InlineData("no tables", "Create its tables, or turn on auto-initialize")]
    [InlineData("other columns", "Check the journal's table mapping")]
    [InlineData("no persistence ID", "TillService takes IAkkaJournal, but its keys have no persistence ID")]
    public async Task Start_JournalCannotBeWritten_FailsWithTheRemedy(string fault, string expected)
    {
        await using var rig = await JournalRig.CreateAsync(postgres);
        var database = rig.Nodes.Postgres!;
        await rig.RunAsync(fault == "other columns" ? "create table journal (id int)" : "select");
        var host = rig.Nodes.Build(
            mesh => (fault == "no persistence ID" ? mesh.AddService<ITill, TillService>() : mesh).ConfigureAkka(akka => _ = fault switch
            {
                "another database" => akka.WithSqlPersistence(postgres.ConnectionTo("public"), ProviderName.PostgreSQL15),
                "another provider" => akka.WithSqlPersistence("Data Source=:memory:", ProviderName.SQLiteMS),
                "another plugin" => akka,
                _ => akka.WithSqlPersistence(database, ProviderName.PostgreSQL15, autoInitialize: fault == "no persistence ID"),
            }).AddService<IAccount, AccountService>().AddJournal<IAccount>(key => key),
            rig.AddServices);

        var refusal = await Assert.ThrowsAsync<MeshConfigurationException>(() => host.StartAsync());

        Assert.Contains(expected, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Start_StoreIsSqlite_FailsOnlyOnANodeThatOffersTheService()
    {
        var folder = Directory.CreateTempSubdirectory();
        await using (var nodes = new RealNodes())
        {
            var builder = nodes.CreateBuilder();
            (builder.Configuration["mesh:state:store"], builder.Configuration["mesh:state:directory"]) = ("sqlite", folder.FullName);
            builder.Services.AddSingleton<AccountRecovery>();

            // An exception of the host's start would also be logged twice, with its stack trace.
            var refusal = Assert.Throws<MeshConfigurationException>(() => builder.AddMesh(mesh => AddAccounts(mesh).ConfigureAkka(_ => { })));
            Assert.Contains("the state store is not PostgreSQL", refusal.Message, StringComparison.Ordinal);
        }

        folder.Delete(recursive: true);
        await using var callers = new RealNodes();
        await callers.StartAsync(mesh => mesh.AddJournal<IAccount>(key => key));
    }

    [Fact]
    public async Task TestCluster_StoreIsInMemory_GivesTheCommittedEventsToTheFake()
    {
        var journal = new FakeAkkaJournal();
        await using var cluster = await MeshTestCluster.StartAsync(
            2,
            new FakeTimeProvider(),
            mesh => mesh.AddService<ITill, TillService>().AddJournal<ITill>(key => key),
            new() { Services = services => services.AddSingleton<AccountRecovery>().AddSingleton(journal) });
        var till = cluster.Get<ITill>("anna");

        await till.Add([1, 2]);
        await Assert.ThrowsAsync<MeshException>(async () => await till.AddAndThrow(10));
        await cluster.KillOwnerOf<ITill>("anna");

        Assert.Equal(6, await till.Add([3]));
        Assert.Equal([new Deposited(1), new Deposited(2), new Deposited(3)], journal.Appended);
    }

    [Fact]
    public async Task Fake_InAUnitTest_RecordsTheEventsAndEndsBeingAhead()
    {
        var journal = new FakeAkkaJournal { IsAhead = true };
        Assert.True(await journal.IsAheadAsync());

        new Bookkeeper(journal).Book(5);

        Assert.Equal([new Deposited(5)], journal.Appended);
        Assert.False(await journal.IsAheadAsync());
    }

    private static MeshBuilder AddAccounts(MeshBuilder mesh) =>
        mesh.AddService<IAccount, AccountService>().AddJournal<IAccount>(key => $"account-{key}").AllowMessages(typeof(Deposited));
}
