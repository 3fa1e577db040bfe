using System.Collections.Immutable;
using Mesh.Administration;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Membership;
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
    /// <summary>How long to wait for a key that was notified of its mail. A key that takes longer continues its work.</summary>
    private static readonly TimeSpan NotifyDeadline = TimeSpan.FromSeconds(2);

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

    internal static void AddStatefulKeys(this IServiceCollection services, PostgresRegistration? postgres)
    {
        services.AddKeyComponents(BindView);
        services.AddSingleton(provider => GetRuntime(provider).Node);
        services.AddSingleton(provider => CreateSettings(GetRuntime(provider).Options, GetRuntime(provider).Node.Safeguards));
        services.AddSingleton(provider => CreateConnection(provider, postgres ?? new()));
        services.AddSingleton(CreatePace);
        services.AddSingleton(CreateNotices);
        services.AddSingleton<IBackgroundWork>(provider => provider.GetRequiredService<NodeWorkers>());
        services.AddSingleton(CreateSweep);
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<PauseWatcher>(provider, BindView(provider)));
        services.AddSingleton(provider => new PauseControl(GetRuntime(provider).Connection, GetRuntime(provider).Node, provider));
        services.AddSingleton<MeshBackground>();
        services.AddTransient<IMeshBackground>(provider =>
        {
            provider.GetRequiredService<OpenTransactions>().OnResolved(provider);
            return provider.GetRequiredService<MeshBackground>();
        });
    }

    /// <summary>Gives each stateless service workers. With <c>mesh.state.hold-reminders</c>, the keys decide which jobs may run.</summary>
    internal static void StartWorkers(this MeshRuntime runtime, NodeWorkers workers, TypedServiceSet typed)
    {
        foreach (var host in runtime.Options.Keys.HoldsReminders ? [] : runtime.Services.All.OfType<HandlerHost>())
        {
            if (host.Keyed is { } mailboxes && typed.Find(host.Definition.Name) is { } service)
            {
                workers.Add(mailboxes, service);
            }
        }

        runtime.ManagedNode.Drain.Add(workers);
    }

    private static MeshRuntime GetRuntime(IServiceProvider provider) => provider.GetRequiredService<MeshRuntime>();

    private static Func<MeshView> BindView(IServiceProvider provider)
    {
        var state = GetRuntime(provider).State;
        return () => state.View;
    }

    /// <summary>No supervisor restarts the nodes that a test kills, so the suspects of a test cluster wait only if the test asks for it.</summary>
    private static SuspectPace CreatePace(IServiceProvider provider)
    {
        var runtime = GetRuntime(provider);
        var wait = runtime.Options.Keys.SuspectWait ?? (provider.GetService<NodeSubstitutes>() is null ? PaceRules.DefaultWait : TimeSpan.Zero);
        var cluster = wait > TimeSpan.Zero ? new SuspectCluster(runtime.ManagedNode, provider.GetRequiredService<INodeQueryClient>) : null;
        return new(runtime.Node, new(wait), cluster);
    }

    private static KeySettings CreateSettings(MeshOptions options, Safeguards safeguards) => options.Keys with
    {
        Json = options.Json,
        KeepStateServices = [.. options.Services.Where(service => service.OnRollback == OnRollback.KeepState).Select(service => service.Name)],
        TrustsLease = !options.ComparesReads || !safeguards.IsOn(Safeguard.CompareWithStore),
    };

    private static StoreConnection CreateConnection(IServiceProvider provider, PostgresRegistration postgres)
    {
        var runtime = GetRuntime(provider);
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

    private static MailNotices CreateNotices(IServiceProvider provider)
    {
        var (runtime, delays) = (GetRuntime(provider), provider.GetRequiredService<DelayCounts>());
        var notify = CreateNotifier(runtime, KeyCalls.Mail);
        var jobs = new JobNotices(
            runtime.Services, provider.GetRequiredService<StoreConnection>(), notify, CreateNotifier(runtime, KeyCalls.Job), runtime.Node.RequestClock);
        return new(notify)
        {
            Pacing = new(BindView(provider)),
            NotifyJob = jobs.NotifyAsync,
            OnScheduled = service => delays.Add(service, DelayOutcome.Scheduled),
            Log = runtime.Node.ThrottledLog,
            Tracker = runtime.Node.Tracker,
        };
    }

    private static MailSweep CreateSweep(IServiceProvider provider)
    {
        var runtime = GetRuntime(provider);
        var services = runtime.Options.Services.Where(service => service.ReceivesMessages).Select(service => service.Name).ToList();

        // In a test cluster, a pause would hide due work from a wait.
        var notify = CreateNotifier(runtime, KeyCalls.Mail, runtime.Node.Tracker is not null ? null : service => PauseSweepAsync(runtime, service));
        var sweep = ActivatorUtilities.CreateInstance<MailSweep>(provider, services, BindView(provider), notify);
        sweep.IsLost = runtime.Links.IsLost;
        foreach (var retention in runtime.Node.Safeguards.IsOn(Safeguard.DeleteInBulk) ? provider.GetServices<IKeyRetention>() : [])
        {
            if (runtime.Services.Keyed.FirstOrDefault(host => host.Definition.Name == retention.Service) is { } host)
            {
                sweep.Deleters[retention.Service] = ActivatorUtilities.CreateInstance<BulkDeleter>(provider, retention, host);
            }
        }

        return sweep;
    }

    private static Task PauseSweepAsync(MeshRuntime runtime, string service)
    {
        var host = runtime.Services.Keyed.FirstOrDefault(host => host.Definition.Name == service);
        return Task.Delay(SweepRules.GetDelayedKeyPause(host?.Background.LongestWait ?? TimeSpan.Zero), runtime.Node.RequestClock);
    }

    /// <summary>Notifies a key of its mail by an ordinary request, which goes to the owner of the key.</summary>
    /// <param name="runtime">The node that sends the request.</param>
    /// <param name="payload">One of the <see cref="KeyCalls"/>.</param>
    /// <param name="onDelayed">Awaited if the key replies that it cannot check its mailbox soon.</param>
    private static CheckMailbox CreateNotifier(MeshRuntime runtime, ReadOnlyMemory<byte> payload, Func<string, Task>? onDelayed = null)
    {
        var (router, limits) = (runtime.Router, runtime.Options.Requests);
        var options = new RequestOptions
        {
            Deadline = NotifyDeadline < limits.MaxDeadline ? NotifyDeadline : limits.MaxDeadline,
            Idempotent = true,
            IsReadOnly = true,
            IsSystemRequest = true,
            IsForOwner = true,
        };
        return async key =>
        {
            var result = await router.SendAsync(key.Service, key.Key, payload, options, CancellationToken.None).ConfigureAwait(false);
            var isDelayed = result.Payload.Span.SequenceEqual(KeyCalls.Delayed.Span);
            if (isDelayed || result.Outcome != Outcome.Replied)
            {
                runtime.Node.Tracker?.HasStrandedMail = true;
            }

            if (isDelayed && onDelayed is not null)
            {
                await onDelayed(key.Service).ConfigureAwait(false);
            }
        };
    }
}
