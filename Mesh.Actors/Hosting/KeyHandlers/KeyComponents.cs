using Mesh.Background;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Mesh.Hosting;

/// <summary>Registers the components that the stateful keys of a node share. Simulations use the same registrations.</summary>
internal static class KeyComponents
{
    /// <summary>
    /// Adds the components to a container.
    /// The container must also have a <see cref="NodeContext"/>, <see cref="KeySettings"/>, <see cref="StoreConnection"/>,
    /// <see cref="MailNotices"/>, <see cref="CallPipeline"/>, <see cref="EventTypeCheck"/>,
    /// <see cref="SuspectPace"/>, <see cref="TopicCounts"/> and <see cref="TransientPublisher"/>.
    /// </summary>
    /// <param name="services">The container.</param>
    /// <param name="bindView">Returns the function that returns the members of the cluster.</param>
    public static void AddKeyComponents(this IServiceCollection services, Func<IServiceProvider, Func<MeshView>> bindView)
    {
        // What a method can use
        services.AddSingleton<ActiveIndexes>();
        services.AddSingleton<EntryKeyCheck>();
        services.AddSingleton<FailingReminders>();
        services.AddSingleton<StateWarnings>();
        services.AddSingleton(CreateOutboxSettings);

        // Loading and committing
        services.AddSingleton<StoreHealth>();
        services.AddSingleton(CreateAuthority);
        services.AddSingleton(provider => new StorePeers(GetConnection(provider), GetNode(provider), bindView(provider)));
        services.AddSingleton(provider => new ServiceVersions(GetNode(provider), bindView(provider)));
        services.AddSingleton(CreateMailboxLimits);
        services.AddSingleton<MessageReceivers>();
        services.AddSingleton(provider => CreateBudget(provider, bindView(provider)));
        services.AddSingleton<SharedConnections>();
        services.AddSingleton<KeyRowParser>();
        services.AddSingleton<WorkingCopySupport>();
        services.AddSingleton<StoredKeySupport>();
        services.AddSingleton<KeyContextSupport>();
        services.AddSingleton<DurableKeyContextFactory>();

        // Background work
        services.AddSingleton(provider => new Suspects(
            GetNode(provider).RequestClock, GetNode(provider).Log, provider.GetRequiredService<SuspectPace>()));
        services.AddSingleton(provider => new ParkGrace(GetNode(provider).RequestClock));
        services.AddSingleton(provider => new SubscriberDirectory(
            GetConnection(provider), provider.GetRequiredService<StoreHealth>(), GetNode(provider).RequestClock, bindView(provider)));
        services.AddSingleton<NodeTopics>();
        services.AddSingleton<SweepTakeovers>();
        services.AddSingleton<SendCounts>();
        services.AddSingleton<DelayCounts>();
        services.AddSingleton(provider => new DelayAuthorization(
            provider.GetRequiredService<CallPipeline>(), provider.GetService<MeshAuthorizationOptions>() ?? new()));
        services.AddSingleton<DelayedMessages>();
        services.AddSingleton<MessageCall>();
        services.AddSingleton<MailboxFactory>();
        services.TryAddSingleton<JobLeases>();
        services.AddSingleton(provider => new JobCounts(GetNode(provider).RequestClock));
        services.AddSingleton<LeaseClock>();
        services.AddSingleton(provider => new JobDeclines(GetNode(provider), bindView(provider)));
        services.AddSingleton<JobDelivery>();
        services.AddSingleton<JobSupport>();
        services.AddSingleton(provider => new NodeWorkers(provider.GetRequiredService<JobSupport>(), bindView(provider)));

        // Queries, and the handlers of keys
        services.AddSingleton<ServiceQueriesFactory>();
        services.AddSingleton<StatefulKeys>();
    }

    private static NodeContext GetNode(IServiceProvider provider) => provider.GetRequiredService<NodeContext>();

    private static StoreConnection GetConnection(IServiceProvider provider) => provider.GetRequiredService<StoreConnection>();

    private static IStateAuthority CreateAuthority(IServiceProvider provider) => provider.GetRequiredService<KeySettings>().TrustsLease
        ? new LeaseAuthority(GetConnection(provider))
        : new DatabaseAuthority(GetConnection(provider), provider.GetRequiredService<StoreHealth>(), GetNode(provider));

    private static MailboxLimits CreateMailboxLimits(IServiceProvider provider)
    {
        var subscribers = provider.GetRequiredService<SubscriberDirectory>();
        return new(GetNode(provider).RequestClock) { IsUnlimited = service => subscribers.Waiting.Any(entry => entry.Service == service) };
    }

    private static ConnectionBudget CreateBudget(IServiceProvider provider, Func<MeshView> getView)
    {
        var configured = provider.GetRequiredService<KeySettings>().BackgroundConnections;
        var connection = GetConnection(provider);
        return new(poolSize => configured ?? ConnectionBudget.GetDefaultLimit(
            poolSize,
            connection.IsOpen ? connection.Store.ApplicationTables?.ServerConnections : null,
            getView().Members.Count(static member => member.StoresState),
            connection.IsOpen ? connection.Store.ApplicationTables?.RemainingConnections : null))
        {
            Log = GetNode(provider).ThrottledLog,
            CountsWholeTurns = configured is not null,
        };
    }

    private static OutboxSettings CreateOutboxSettings(IServiceProvider provider)
    {
        var settings = provider.GetRequiredService<KeySettings>();
        var peers = provider.GetRequiredService<StorePeers>();
        var pipeline = provider.GetRequiredService<CallPipeline>();
        return new(settings.MaxPayloadBytes, peers.ValidateReceiver, settings.Json, pipeline.GetSendFilters, GetNode(provider).ThrottledLog)
        {
            EventTypes = provider.GetRequiredService<EventTypeCheck>(),
            HasIncomingFilters = () => pipeline.Incoming is not null,
            IsTransient = provider.GetRequiredService<TransientPublisher>().Topics.IsDeclared,
            Clock = GetNode(provider).RequestClock,
        };
    }
}
