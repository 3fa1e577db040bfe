using System.Collections.Immutable;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Storage.Sqlite;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>Gives typed services the store that the configuration names.</summary>
internal static class StateHosting
{
    /// <summary>Adds the value types of the services' collections.</summary>
    internal static MeshOptions WithCollections(this MeshOptions options, IEnumerable<ServiceClass> services) => options with
    {
        EntryTypes = services.ToImmutableDictionary(
            service => service.Contract.Name,
            service => CollectionParameter.FindAll(service.Parameters)
                .OrderBy(collection => collection.Name, StringComparer.Ordinal)
                .Select(collection => collection.ValueType)
                .ToArray()),
    };

    /// <summary>Returns the options of a node whose typed services keep their state in its store, if it has one.</summary>
    internal static MeshOptions WithStore(this MeshOptions options, bool hasRoutes)
    {
        // A replica needs the node table. In a test, stateless services receive messages as they do on a replica.
        var hasMailboxes = options.Services.Any(DurableServices.CanHaveMailboxes)
            && (options.ComparesReads || options.State.Provider is { CompletesSynchronously: true });
        var storesRoutedMessages = hasRoutes && options.State is { Provider: not null, IsDefault: false };
        if (!options.Services.Any(DurableServices.HasState) && !options.Node.IsReplica && !options.Keys.AlwaysOpensStore && !hasMailboxes && !storesRoutedMessages)
        {
            return options with { State = StateOptions.InMemory };
        }

        options = options with { State = options.State.DropIfUnusable() };
        return options.State.Provider is null
            ? options
            : options with { Services = [.. options.Services.Select(DurableServices.Store)] };
    }

    /// <summary>Returns options without a store if the default store cannot be used.</summary>
    private static StateOptions DropIfUnusable(this StateOptions state) =>
        state is { IsDefault: true, Provider: SqliteStoreProvider { Directory: var directory } }
        && WritableFolder.FaultOf(directory, () => ThrowIfOnNetworkDrive(directory)) is { } error
            ? StateOptions.Without($"the directory {directory} cannot be used: {error}")
            : state;

    private static void ThrowIfOnNetworkDrive(string directory)
    {
        // DriveInfo does not accept the UNC path of a redirected Windows profile.
        if (directory.StartsWith(@"\\", StringComparison.Ordinal) || new DriveInfo(directory).DriveType == DriveType.Network)
        {
            throw new IOException("SQLite needs a local disk, and this directory is on a network drive");
        }
    }

    /// <summary>Returns an error if the node would lose what it must store, and otherwise for each service that lacks its store.</summary>
    internal static IEnumerable<string> ValidateStores(this MeshOptions options, IEnumerable<ServiceClass> services) =>
        options.FindDataLoss(services) is { } error ? [error] : services.Select(options.FindMissingStore).OfType<string>();

    private static string? FindDataLoss(this MeshOptions options, IEnumerable<ServiceClass> services)
    {
        if (options.State.WhyMissing is not { } why)
        {
            return null;
        }

        // A service that only has live objects or timers has nothing to store. Events are the state of the service for topics.
        var needStore = services.Where(service => service.NeedsStore).Select(service => service.Contract.Name).ToHashSet();
        var names = options.Services
            .Where(service => DurableServices.HasState(service)
                && (DurableServices.FindStateType(service) != typeof(NoState) || needStore.Contains(service.Name)))
            .Select(service => $"'{service.Name}'")
            .ToArray();
        if (names.Length == 0 && !options.Keys.AlwaysOpensStore)
        {
            return null;
        }

        var purpose = names.Length > 0 ? $"the data of {string.Join(", ", names)}" : "mesh.state.always-open";
        var memory = needStore.Count == 0 ? " To lose all state whenever a node stops, set mesh.state.store = memory." : "";
        return $"No store is configured for {purpose}, and there is no default store: {why}. Set {StoreSettings.Postgres}. "
            + $"If all nodes run on one machine, you can set mesh.state.directory to a directory that outlasts them, such as a volume.{memory}";
    }

    private static string? FindMissingStore(this MeshOptions options, ServiceClass service)
    {
        var definition = options.DefinitionOf(service.Contract.Name);
        var inMemory = definition.KeepsStateInMemory ? $"mesh.services.{definition.Name}.state is memory; it must be auto." : null;

        // A build tool always gets a store in memory, and runs no method.
        if (service.Has(ServiceNeeds.Tables) && !(definition.IsDurable && options.State.Provider is { SupportsApplicationTables: true })
            && !RunningProgram.Current.IsBuildTool)
        {
            return $"{TypeNames.Of(service.Type)} uses IMeshDb or IMeshTransaction, which need a state store in PostgreSQL. "
                + (inMemory ?? $"Use the database that has your tables: set {StoreSettings.Postgres}. In the test kit, "
                    + "set mesh.state.postgres in MeshTestOptions.Hocon.");
        }

        var need = service.Type == typeof(ScheduleService)
            ? "AddSchedule needs a state store. "
            : $"{TypeNames.Of(service.Type)} uses IStateMap, IMessages, IReminders, IKeyActivation or IAkkaJournal, which need a state store. ";
        return service.NeedsStore && !definition.IsDurable
            ? need + (inMemory ?? $"Set {StoreSettings.Postgres}. If all nodes run on one machine, you can set mesh.state.store = sqlite.")
            : null;
    }

    /// <summary>Registers the settings, the store and the handlers of a node's stateful keys.</summary>
    internal static void AddStatefulKeys(this IServiceCollection services, MeshOptions options, Safeguards safeguards, PostgresRegistration postgres)
    {
        services.AddSingleton(CreateSettings(options, safeguards));
        services.AddSingleton(provider => CreateConnection(provider, postgres));
        services.AddSingleton<StatefulKeys>();
    }

    /// <summary>Gives each stateless service workers.</summary>
    internal static void StartWorkers(this MeshRuntime runtime, NodeWorkers workers, TypedServiceSet typed)
    {
        foreach (var host in runtime.Services.All.OfType<HandlerHost>())
        {
            if (host.Keyed is { } mailboxes && typed.Find(host.Definition.Name) is { } service)
            {
                workers.Add(mailboxes, service);
            }
        }

        runtime.ManagedNode.Drain.Add(workers);
    }

    private static KeySettings CreateSettings(MeshOptions options, Safeguards safeguards) => options.Keys with
    {
        Json = options.Json,
        KeepStateServices = [.. options.Services.Where(service => service.OnRollback == OnRollback.KeepState).Select(service => service.Name)],
        TrustsLease = !options.ComparesReads || !safeguards.IsOn(Safeguard.CompareWithStore),
    };

    private static StoreConnection CreateConnection(IServiceProvider provider, PostgresRegistration postgres)
    {
        var runtime = provider.GetRequiredService<MeshRuntime>();
        var state = postgres.ApplyTo(runtime.Options.State, provider);
        provider.GetService<TestDatabase>()?.ThrowIfOfDeveloper(state.Provider);
        var connection = new StoreConnection(state, runtime.Node)
        {
            Pauses = runtime.Pauses,
            Decorator = provider.GetService<DatabaseDecorator>(),
        };
        runtime.Lifecycle.Exited += reason => _ = connection.UnlistAsync();
        return connection;
    }
}
