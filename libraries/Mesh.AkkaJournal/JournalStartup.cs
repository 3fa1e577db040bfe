using System.Security.Cryptography;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Config;
using Akka.Persistence.Sql.Journal;
using Akka.Persistence.Sql.Snapshot;
using LinqToDB;
using LinqToDB.Data;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Storage;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Mesh.AkkaJournal;

/// <summary>Opens the journals of a node's services, and refuses each journal that Mesh's commit cannot write.</summary>
internal sealed class JournalStartup(string[] pluginIds, IServiceProvider provider) : IStartupStep
{
    private const string UseSamePlugin = "In ConfigureAkka, call WithSqlPersistence with ProviderName.PostgreSQL15 and the database that stores Mesh's state.";

    /// <summary>The plugin restarts if it fails to create its tables, for example while another node creates them.</summary>
    private const int PluginAttempts = 12;

    private static readonly TimeSpan PluginTimeout = TimeSpan.FromSeconds(5);

    private readonly Dictionary<string, JournalLink> _links = [];

    private StoreConnection Connection => provider.GetRequiredService<StoreConnection>();

    private ActorSystem System => provider.GetRequiredService<ActorSystem>();

    public static MeshConfigurationException Refuse(string reason) => new([$"Cannot use IAkkaJournal, because {reason}"]);

    public JournalLink GetLink(string pluginId) => _links[pluginId];

    public async Task OnStoreOpenedAsync(CancellationToken cancellationToken)
    {
        foreach (var pluginId in pluginIds)
        {
            _links[pluginId] = Connection.Store.ApplicationTables is { } store
                ? new(await OpenAsync(pluginId, store, cancellationToken).ConfigureAwait(false), Fake: null)
                : new(Plugin: null, provider.GetService<FakeAkkaJournal>());
        }
    }

    /// <summary>An advisory lock belongs to one database, so it also tells a database from its copy.</summary>
    private static async Task<bool> IsSameDatabaseAsync(DataConnection plugin, IApplicationTables store, CancellationToken cancellationToken)
    {
        var lockId = BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long)));
        await using var transaction = await plugin.BeginTransactionAsync(cancellationToken).ConfigureAwait(false);
        await plugin.ExecuteAsync("select pg_advisory_xact_lock(@id)", cancellationToken, new DataParameter("id", lockId)).ConfigureAwait(false);
        return await store.QueryAsync("select pg_try_advisory_xact_lock($1)", [lockId], row => row.GetBoolean(0)).ConfigureAwait(false) is [false];
    }

    /// <summary>Returns the quoted schema in which the plugin's connections find a table; null if the table does not exist.</summary>
    private static Task<string?> FindSchemaAsync(DataConnection plugin, string? schema, string table, CancellationToken cancellationToken)
    {
        var name = string.IsNullOrEmpty(schema) ? JournalTables.Quote(table) : $"{JournalTables.Quote(schema)}.{JournalTables.Quote(table)}";
        return plugin.ExecuteAsync<string?>(
            "select relnamespace::regnamespace::text from pg_class where oid = to_regclass(@name)", cancellationToken, new DataParameter("name", name));
    }

    /// <summary>Runs the statements without rows, which checks their tables, columns and privileges.</summary>
    private static async Task CheckAsync(JournalTables tables, string orderingColumn, IApplicationTables store)
    {
        const string CanUseSequence = """
            select attidentity <> '' or has_sequence_privilege(pg_get_serial_sequence($1, $2), 'usage, update') is not false
              from pg_attribute where attrelid = $1::regclass and attname = $2
            """;
        try
        {
            if (await store.QueryAsync(CanUseSequence, [tables.Journal, orderingColumn], row => row.GetBoolean(0)).ConfigureAwait(false) is [false])
            {
                throw Refuse($"Mesh cannot write the journal's tables. Grant Mesh's role USAGE on the sequence of {tables.Journal}.");
            }

            await store.QueryAsync($"select {tables.HighestSequenceNumber}", [""], _ => 0).ConfigureAwait(false);
            await store.QueryAsync($"with won as (select 0::bigint as n) {tables.GetSql(1)} select 0", tables.GetParameters([]), _ => 0).ConfigureAwait(false);
        }
        catch (DatabaseException exception) when (exception.InnerException is PostgresException { SqlState: ['4', '2', ..] } error)
        {
            throw Refuse($"Mesh cannot write the journal's tables: {error.MessageText}. Check the journal's table mapping, and grant Mesh's role SELECT and INSERT.");
        }
    }

    private async Task<SqlPlugin> OpenAsync(string pluginId, IApplicationTables store, CancellationToken cancellationToken)
    {
        var persistence = Akka.Persistence.Persistence.Instance.Apply(System);
        var config = ReadConfig(pluginId);
        var options = config.DataOptions ?? new DataOptions().UseConnectionString(config.ProviderName ?? "", config.ConnectionString ?? "");
        if (options.ConnectionOptions.ProviderName?.StartsWith(ProviderName.PostgreSQL, StringComparison.Ordinal) != true)
        {
            throw Refuse($"the journal's provider is '{options.ConnectionOptions.ProviderName}'. {UseSamePlugin}");
        }

        await using var plugin = new DataConnection(options);
        if (!await IsSameDatabaseAsync(plugin, store, cancellationToken).ConfigureAwait(false))
        {
            throw Refuse($"the journal is in another database than Mesh's state, and a commit cannot span both. {UseSamePlugin}");
        }

        await StartPluginAsync(persistence.JournalFor(pluginId), cancellationToken).ConfigureAwait(false);
        var table = config.TableConfig.EventJournalTable.Name;
        var schema = await FindSchemaAsync(plugin, config.TableConfig.SchemaName, table, cancellationToken).ConfigureAwait(false)
            ?? throw Refuse($"the journal's table '{table}' does not exist. Create its tables, or turn on auto-initialize.");
        var tables = new JournalTables(config, schema, await GetLastSnapshotSqlAsync(pluginId, plugin, cancellationToken).ConfigureAwait(false));
        await CheckAsync(tables, config.TableConfig.EventJournalTable.ColumnNames.Ordering, store).ConfigureAwait(false);
        return new(System, config, persistence.AdaptersFor(pluginId), tables, provider.GetRequiredService<TimeProvider>());
    }

    /// <summary>An actor's state can be in a snapshot alone. A journal's snapshot store is the default store, or the store with the journal's name.</summary>
    private async Task<string> GetLastSnapshotSqlAsync(string pluginId, DataConnection plugin, CancellationToken cancellationToken)
    {
        var path = pluginId.Length > 0
            ? $"akka.persistence.snapshot-store.{pluginId.Split('.')[^1]}"
            : System.Settings.Config.GetString("akka.persistence.snapshot-store.plugin");
        if (FindPlugin(path, typeof(SqlSnapshotStore)) is not { } hocon)
        {
            return "null";
        }

        var config = new SnapshotConfig(hocon.WithFallback(SqlPersistence.DefaultSnapshotConfiguration)).TableConfig;
        var (table, columns) = (config.SnapshotTable.Name, config.SnapshotTable.ColumnNames);
        var (id, number) = (JournalTables.Quote(columns.PersistenceId), JournalTables.Quote(columns.SequenceNumber));

        // As for the events, only the primary key can answer a comparison of rows.
        return await FindSchemaAsync(plugin, config.SchemaName, table, cancellationToken).ConfigureAwait(false) is { } schema
            ? $"(select {number} from {schema}.{JournalTables.Quote(table)} where ({id}, {number}) between ($1, 0) and ($1, {long.MaxValue}) "
                + $"order by {id} desc, {number} desc limit 1)"
            : "null";
    }

    /// <summary>Returns the settings of a plugin; null if it is missing, or has another class.</summary>
    private Akka.Configuration.Config? FindPlugin(string? path, Type type)
    {
        var hocon = string.IsNullOrEmpty(path) ? null : System.Settings.Config.GetConfig(path);
        return hocon?.GetString("class") is { } name && type.IsAssignableFrom(Type.GetType(name)) ? hocon : null;
    }

    private JournalConfig ReadConfig(string pluginId)
    {
        SqlPersistence.Get(System); // adds the plugin's defaults
        var path = pluginId.Length > 0 ? pluginId : System.Settings.Config.GetString("akka.persistence.journal.plugin");
        var hocon = FindPlugin(path, typeof(SqlWriteJournal))
            ?? throw Refuse($"the journal '{path}' is not a journal of Akka.Persistence.Sql. {UseSamePlugin}");
        var (config, setup) = (new JournalConfig(hocon.WithFallback(SqlPersistence.DefaultJournalConfiguration)), System.Settings.Setup);
        DataOptions? options = null;
        if (config.PluginId is not null && setup.Get<MultiDataOptionsSetup>() is { HasValue: true } named)
        {
            named.Value.TryGetDataOptionsFor(config.PluginId, out options);
        }

        if (options is null && setup.Get<DataOptionsSetup>().HasValue)
        {
            throw Refuse("a DataOptionsSetup does not reveal the journal's database. Pass the DataOptions to WithSqlPersistence instead.");
        }

        return options is null ? config : config.WithDataOptions(options);
    }

    /// <summary>The plugin answers a recovery, with any result, only after it has created its tables.</summary>
    private static async Task StartPluginAsync(IActorRef journal, CancellationToken cancellationToken)
    {
        for (var attempt = 0; attempt < PluginAttempts; attempt++)
        {
            try
            {
                await journal.Ask<object>(replyTo => new ReplayMessages(1, 0, 0, "mesh-startup", replyTo), PluginTimeout, cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (AskTimeoutException)
            {
                // The plugin logs the reason.
            }
        }

        throw new TimeoutException("Failed to start the Akka.Persistence.Sql journal. See the plugin's errors in the log.");
    }
}
