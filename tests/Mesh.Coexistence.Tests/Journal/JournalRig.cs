using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Persistence.Query;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Mesh.Coexistence.Tests.Hosting;
using Mesh.Coexistence.Tests.Recipes;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Mesh.Coexistence.Tests.Journal;

/// <summary>A new database, with Mesh's replicas and an actor system without Mesh, which share one journal.</summary>
internal sealed class JournalRig : IAsyncDisposable
{
    private readonly NpgsqlDataSource _source;
    private readonly Config _hocon;
    private ActorSystem? _plain;

    private JournalRig(string database, string settings, bool hasFastTimers)
    {
        Nodes = new() { Postgres = database };
        _source = NpgsqlDataSource.Create(database);
        var common = $"""
            connection-string = "{database}"
            provider-name = "PostgreSQL.15"
            {settings}
            """;
        _hocon = ConfigurationFactory.ParseString($$"""
            akka.persistence.journal.plugin = akka.persistence.journal.sql
            akka.persistence.journal.sql {
              event-adapters.tagger = "{{typeof(DepositTagger).AssemblyQualifiedName}}"
              event-adapters.withdrawals = "{{typeof(WithdrawalAdapter).AssemblyQualifiedName}}"
              event-adapter-bindings {
                "{{typeof(Deposited).FullName}}, Mesh.Coexistence.Tests" = tagger
                "{{typeof(Withdrawn).FullName}}, Mesh.Coexistence.Tests" = withdrawals
              }
              {{common}}
            }
            akka.persistence.snapshot-store.plugin = akka.persistence.snapshot-store.sql
            akka.persistence.snapshot-store.sql {
              {{common}}
            }
            akka.persistence.query.journal.sql {
              {{(hasFastTimers ? "refresh-interval = 100ms, journal-sequence-retrieval.query-delay = 200ms" : "")}}
              {{common}}
            }
            """).WithFallback(SqlPersistence.DefaultConfiguration);
    }

    public RealNodes Nodes { get; }

    public ActorSystem Plain => _plain ??= ActorSystem.Create("plain", _hocon);

    public static async Task<JournalRig> CreateAsync(PostgresServer postgres, string settings = "", bool hasFastTimers = true) =>
        new(await RealNodes.CreateDatabaseAsync(postgres, $"journal_{Guid.NewGuid():N}"), settings, hasFastTimers);

    public void Configure(MeshBuilder mesh) => AddPlugin(mesh)
        .AddService<ITill, TillService>()
        .AddJournal<ITill>(key => $"account-{key}")
        .AddService<IAuditedTill, AuditedTillService>()
        .AddJournal<IAuditedTill>(key => $"audited-{key}", "akka.persistence.journal.sql");

    public MeshBuilder AddPlugin(MeshBuilder mesh) => mesh.AllowMessages(typeof(Deposited)).ConfigureAkka(akka => akka.AddHocon(_hocon, HoconAddMode.Prepend));

    public void AddServices(IServiceCollection services) => services.AddSingleton<AccountRecovery>().AddScoped<Bookkeeper>().AddSingleton(_source);

    public async Task<IMesh> StartNodeAsync() => (await Nodes.StartAsync(Configure, AddServices)).Services.GetRequiredService<IMesh>();

    /// <summary>Lets the persistent actor recover and persist the deposits, and returns its balance.</summary>
    public async Task<long> RunActorAsync(string account, params long[] deposits)
    {
        var actor = Plain.ActorOf(Props.Create(() => new AccountActor(account)));
        foreach (var cents in deposits)
        {
            await actor.Ask<Balance>(new Deposit(account, cents), RealNodes.Patience);
        }

        var balance = await actor.Ask<Balance>(new GetBalance(account), RealNodes.Patience);
        await actor.GracefulStop(RealNodes.Patience);
        return balance.Cents;
    }

    /// <summary>Returns the first events of <c>EventsByTag</c>.</summary>
    public async Task<(string Id, long Number, long Cents)[]> ProjectAsync(string tag, int count)
    {
        var events = await PersistenceQuery.Get(Plain).ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier)
            .EventsByTag(tag, Offset.NoOffset())
            .Take(count)
            .RunWith(Sink.Seq<EventEnvelope>(), Plain.Materializer())
            .WaitAsync(RealNodes.Patience);
        return [.. events.Select(one => (one.PersistenceId, one.SequenceNr, ((Deposited)one.Event).Cents))];
    }

    /// <summary>Runs SQL, and returns its first value as text.</summary>
    public async Task<string> RunAsync(string sql)
    {
        await using var command = _source.CreateCommand(sql);
        return $"{await command.ExecuteScalarAsync()}";
    }

    /// <summary>Returns the sequence numbers in the order of the journal.</summary>
    public Task<string> ReadNumbersAsync() => RunAsync("select string_agg(sequence_number::text, ' ' order by ordering) from journal");

    public async ValueTask DisposeAsync()
    {
        await Nodes.DisposeAsync();
        await (_plain?.Terminate() ?? Task.CompletedTask);
        await _source.DisposeAsync();
        await using var pooled = new NpgsqlConnection(Nodes.Postgres);
        NpgsqlConnection.ClearPool(pooled); // the plugin's connections
    }
}
