using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Persistence.Query;
using Akka.Persistence.Sql.Query;
using Akka.Remote.Hosting;
using Akka.Streams;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Shop.Drills.Support;

namespace AkkaBank.Drills;

/// <summary>An application without Mesh on the bank's journal, in the test's process.</summary>
public sealed class PlainAkka : IAsyncDisposable
{
    private readonly IHost _host;
    private readonly ConcurrentQueue<EventEnvelope> _projected = new();
    private Task _projection = Task.CompletedTask;

    private PlainAkka(string database, Action<AkkaConfigurationBuilder> configure)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Services.AddAkka("sharding", akka => configure(akka.WithBankJournal(database)));
        _host = builder.Build();
    }

    /// <summary>Starts a cluster with the old shard region, checks that each entity continues its account, and stops the cluster.</summary>
    public static async Task DepositThroughShardingAsync(string database, IReadOnlyList<NumberedAccount> accounts)
    {
        var extractor = HashCodeMessageExtractor.Create(10, message => (message as Deposit)?.Account);
        await using var plain = new PlainAkka(database, akka => akka
            .WithRemoting("127.0.0.1", Ports.Next())
            .WithClustering()
            .AddHocon("akka.cluster.sharding.distributed-data.durable.keys = []", HoconAddMode.Prepend)
            .WithShardRegion<Accounts>("account", id => Props.Create(() => new AccountActor(id)), extractor, new() { StateStoreMode = StateStoreMode.DData })
            .AddStartup((system, _) => Cluster.Get(system).JoinAsync(Cluster.Get(system).SelfAddress)));
        await plain._host.StartAsync();
        var region = plain._host.Services.GetRequiredService<ActorRegistry>().Get<Accounts>();
        await Task.WhenAll(accounts.Select(async account =>
        {
            var deposits = account.CreateNext(10);
            account.Confirm(deposits, await Task.WhenAll(deposits.Select(deposit => region.Ask<Balance>(deposit, Teller.Timeout))));
        }));
    }

    /// <summary>Starts one live <c>EventsByTag</c> query. By default, a pause of a second on a busy machine would end it.</summary>
    public static async Task<PlainAkka> StartProjectionAsync(string database)
    {
        var plain = new PlainAkka(database, akka => akka.AddHocon(
            "akka.persistence.query.journal.sql { query-throttle-timeout = 60s, journal-sequence-retrieval.ask-timeout = 60s }", HoconAddMode.Prepend));
        await plain._host.StartAsync();
        var system = plain._host.Services.GetRequiredService<ActorSystem>();
        plain._projection = PersistenceQuery.Get(system).ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier)
            .EventsByTag(Ledger.Tag, Offset.NoOffset())
            .RunForeach(plain._projected.Enqueue, system.Materializer());
        return plain;
    }

    /// <summary>Checks that the projection sees each deposit once and in order. Deposit number n has the amount n.</summary>
    public async Task CheckProjectionAsync(IReadOnlyList<NumberedAccount> accounts)
    {
        var total = accounts.Sum(account => account.Confirmed);
        await Wait.UntilAsync("the projection has all events", () => Task.FromResult(_projection.IsCompleted || _projected.Count >= total));
        Assert.False(_projection.IsCompleted, $"The query has ended: {_projection.Exception}");
        Assert.All(accounts, account => Assert.Equal(
            Enumerable.Range(1, account.Confirmed).Select(number => ((long)number, (long)number)),
            _projected.Where(one => one.PersistenceId == AccountActor.GetPersistenceId(account.Name))
                .Select(one => (one.SequenceNr, ((Booked)one.Event).Change))));
    }

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
    }
}
