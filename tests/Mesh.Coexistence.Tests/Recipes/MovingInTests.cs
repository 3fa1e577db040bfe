using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Persistence.Sql.Hosting;
using LinqToDB;
using Mesh.Coexistence.Tests.Hosting;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Coexistence.Tests.Recipes;

/// <summary>The steps of <c>docs/getting-started/coming-from-akka.md</c>.</summary>
public sealed class MovingInTests(PostgresServer postgres) : Akka.TestKit.Xunit2.TestKit("akka.test.single-expect-default = 60s"), IClassFixture<PostgresServer>
{
    [PostgresFact]
    public async Task Entity_MovesFromShardingToARoute_KeepsItsJournalsStateAndItsCallers()
    {
        var connectionString = await RealNodes.CreateDatabaseAsync(postgres, "moving");
        var extractor = HashCodeMessageExtractor.Create(10, message => (message as Deposit)?.Account);
        await using (var nodes = new RealNodes())
        {
            var builder = nodes.CreateBuilder();
            builder.AddMesh(mesh => mesh
                .AllowMessages(typeof(Deposit), typeof(GetBalance), typeof(Balance), typeof(Deposited))
                .ConfigureAkka("bank", (akka, services) => akka
                    .WithClustering(new ClusterOptions { Roles = ["bank"] })
                    .WithSqlPersistence(connectionString, ProviderName.PostgreSQL15)
                    .WithShardRegion<AccountActor>("account", id => Props.Create(() => new AccountActor(id)), extractor, new ShardOptions())));
            var before = nodes.Build(builder);
            await before.StartAsync();

            Assert.Equal(new Balance(5), await before.GetActor<AccountActor>().Ask<Balance>(new Deposit("anna", 5), RealNodes.Patience));
        }

        await using var replicas = new RealNodes { Postgres = connectionString };
        var after = await replicas.StartAsync(
            mesh => AddAccounts(mesh).AllowMessages(typeof(Deposited))
                .ConfigureAkka(akka => akka.WithSqlPersistence(connectionString, ProviderName.PostgreSQL15)),
            services => services.AddSingleton<AccountRecovery>());
        var accounts = after.GetActor<AccountActor>();

        Assert.Equal(new Balance(5), await accounts.Ask<Balance>(new GetBalance("anna"), RealNodes.Patience));
        accounts.Tell(new Deposit("anna", 2), ActorRefs.NoSender);
        accounts.Tell(new Deposit("anna", 1), ActorRefs.NoSender);
        Assert.Equal(new Balance(8), await accounts.Ask<Balance>(new GetBalance("anna"), RealNodes.Patience));
    }

    [Fact]
    public async Task Deposit_OwnerIsKilled_TakesEffectOnce()
    {
        await using var cluster = await MeshTestCluster.StartAsync(nodes: 3, new FakeTimeProvider(),
            mesh => AddAccounts(mesh),
            new() { Services = services => services.AddSingleton<AccountRecovery>() });
        var (accounts, probe) = (cluster.GetRoute<AccountActor>(), CreateTestProbe());

        accounts.Tell(new Deposit("anna", 5), probe);
        await probe.ExpectMsgAsync(new Balance(5));
        await cluster.KillOwnerOf<IAccount>("anna");

        accounts.Tell(new Deposit("anna", 2), probe);
        await probe.ExpectMsgAsync(new Balance(7));
    }

    [Fact]
    public async Task PubSub_ClusterTimeHasPassed_ReachesASubscriberOnAnotherNode()
    {
        await using var cluster = await MeshTestCluster.StartAsync(nodes: 2, new FakeTimeProvider(), mesh => mesh.ConfigureAkka(_ => { }));
        var probe = CreateTestProbe();

        GetMediator(0).Tell(new Subscribe("prices", probe), probe);
        await probe.ExpectMsgAsync<SubscribeAck>();
        await cluster.Pass(TimeSpan.FromSeconds(10));

        GetMediator(1).Tell(new Publish("prices", "MSFT"), probe);
        await probe.ExpectMsgAsync("MSFT");

        IActorRef GetMediator(int node) => DistributedPubSub.Get(cluster.Nodes[node].Services.GetRequiredService<ActorSystem>()).Mediator;
    }

    private static MeshBuilder AddAccounts(MeshBuilder mesh) => mesh
        .AddService<IAccount, AccountService>()
        .AddJournal<IAccount>(key => $"account-{key}")
        .AddRoute<AccountActor, IAccount>(route => route
            .On<Deposit>(m => m.Account).Call((account, m) => account.Deposit(m.Cents))
            .On<GetBalance>(m => m.Account).Call((account, _) => account.GetBalance()));
}
