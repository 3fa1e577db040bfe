using Mesh.Configuration;
using Mesh.Primitives;
using Mesh.Routing;
using Mesh.Storage.Sqlite;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>Gives typed services the store that the configuration names.</summary>
internal static class StateHosting
{
    /// <summary>How long to wait for a key that was notified of its mail. If it takes longer, it goes on with its mail.</summary>
    private static readonly TimeSpan NotifyDeadline = TimeSpan.FromSeconds(2);

    /// <summary>Returns the options of a node whose typed services keep their state in its store, if it has one.</summary>
    internal static MeshOptions WithStore(this MeshOptions options)
    {
        // A replica needs the node table. In a test, stateless services receive messages as they do on a replica.
        var hasMailboxes = options.Services.Any(DurableServices.CanHaveMailboxes)
            && (options.ComparesReads || options.State.Provider is { CompletesSynchronously: true });
        if (!options.Services.Any(DurableServices.HasState) && !options.Node.IsReplica && !options.AlwaysOpensStore && !hasMailboxes)
        {
            return options with { State = StateOptions.InMemory };
        }

        options = options with { State = options.State.OrMemory() };
        return options.State.Provider is null
            ? options
            : options with { Services = [.. options.Services.Select(DurableServices.Store)] };
    }

    /// <summary>Returns a store that nobody has named only if it can be used.</summary>
    private static StateOptions OrMemory(this StateOptions state) =>
        state is { IsDefault: true, Provider: SqliteStoreProvider { Directory: var directory } }
        && WritableFolder.FaultOf(directory, () => RefuseNetwork(directory)) is { } fault
            ? StateOptions.Without($"the directory {directory} cannot be used: {fault}")
            : state;

    private static void RefuseNetwork(string directory)
    {
        // DriveInfo does not accept the UNC path of a redirected Windows profile.
        if (directory.StartsWith(@"\\", StringComparison.Ordinal) || new DriveInfo(directory).DriveType == DriveType.Network)
        {
            throw new IOException("SQLite needs a local disk, and this directory is on a network drive");
        }
    }

    /// <summary>Returns a sentence for each service that lacks the store that it needs.</summary>
    internal static IEnumerable<string> MissingStores(this MeshOptions options, IEnumerable<ServiceClass> services) =>
        services.Select(options.FindMissingStore).OfType<string>();

    private static string? FindMissingStore(this MeshOptions options, ServiceClass service)
    {
        var definition = options.DefinitionOf(service.Contract.Name);
        var inMemory = definition.KeepsStateInMemory ? $"mesh.services.{definition.Name}.state is memory; it must be auto." : null;

        // A build tool always gets a store in memory, and runs no method.
        if (service.Has(ServiceNeeds.Tables) && !(definition.IsDurable && options.State.Provider is { SupportsApplicationTables: true })
            && !RunningProgram.Current.IsBuildTool)
        {
            return $"{TypeNames.Of(service.Type)} uses IMeshDb or IMeshTransaction, which need a state store in PostgreSQL. "
                + (inMemory ?? "Set mesh.state.postgres or mesh.cluster.postgres to the database that has your tables. In the test kit, "
                    + "set mesh.state.postgres in MeshTestOptions.Hocon.");
        }

        return service.NeedsStore && !definition.IsDurable
            ? $"{TypeNames.Of(service.Type)} uses IStateMap, IMessages, IReminders or IKeyActivation, which need a state store. "
                + (inMemory ?? "Set mesh.state.postgres, or set mesh.state.store = sqlite if all nodes run on one machine.")
            : null;
    }

    internal static void AddNodeStore(this IServiceCollection services, PostgresRegistration? postgres)
    {
        services.AddSingleton(provider =>
        {
            var runtime = provider.GetRequiredService<MeshRuntime>();
            var options = runtime.Options;
            var state = (postgres ?? new()).ApplyTo(options.State, provider);
            var connection = new StoreConnection(state, runtime.Node, () => runtime.State.View)
            {
                Membership = new(() => runtime.View, runtime.DescribeRow, runtime.Directory),
                Decorator = provider.GetService<DatabaseDecorator>(),
            };
            runtime.Lifecycle.Exited += reason => _ = connection.UnlistAsync();
            var trustsLease = !options.ComparesReads || !runtime.Node.Safeguards.IsOn(Safeguard.CompareWithStore);
            return new NodeStore(connection, runtime.Node, options.Requests.MaxPayloadBytes, () => runtime.State.View, trustsLease)
            {
                Notices = new MailNotices(NotifierOf(runtime.Router, options.Requests)),
                HoldsReminders = options.HoldsReminders,
                CrashLimit = options.CrashLimit,
                BackgroundConnections = options.BackgroundConnections,
                Json = options.Json,
                Warnings = new StateWarnings(runtime.Node, () => runtime.State.View),
                StoredValues = new StoredValueCheck(runtime.Node),
                EventTypes = provider.GetRequiredService<EventTypeCheck>(),
                TopicCounts = provider.GetRequiredService<TopicCounts>(),
                TransientEvents = provider.GetRequiredService<TransientPublisher>(),
                GetSendFilters = provider.GetRequiredService<CallPipeline>().GetSendFilters,
            };
        });
        services.AddSingleton(provider =>
        {
            var runtime = provider.GetRequiredService<MeshRuntime>();
            return new MailSweep(
                provider.GetRequiredService<NodeStore>(),
                runtime.Node,
                [.. runtime.Options.Services.Where(service => service.ReceivesMessages).Select(service => service.Name)],
                () => runtime.State.View,
                NotifierOf(runtime.Router, runtime.Options.Requests, service => PauseSweepAsync(runtime, service)));
        });
    }

    private static Task PauseSweepAsync(MeshRuntime runtime, string service)
    {
        var host = runtime.Services.Keyed.FirstOrDefault(host => host.Definition.Name == service);
        return Task.Delay(SweepRules.GetDelayedKeyPause(host?.Background.LongestWait ?? TimeSpan.Zero), runtime.Node.RequestClock);
    }

    /// <summary>Notifies a key of its mail by an ordinary request, which goes to the owner of the key.</summary>
    /// <param name="router">Sends the request.</param>
    /// <param name="limits">Has the longest deadline.</param>
    /// <param name="onDelayed">Awaited if the key replies that it cannot check its mailbox soon.</param>
    private static CheckMailbox NotifierOf(RequestRouter router, RequestLimits limits, Func<string, Task>? onDelayed = null)
    {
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
            var result = await router.SendAsync(key.Service, key.Key, KeyCalls.Mail, options, CancellationToken.None).ConfigureAwait(false);
            if (onDelayed is not null && result.Payload.Span.SequenceEqual(KeyCalls.Delayed.Span))
            {
                await onDelayed(key.Service).ConfigureAwait(false);
            }
        };
    }
}
