using Mesh.Keys;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Mesh.Background;

/// <summary>Registers the inbox and the outbox, through which code outside a key sends messages.</summary>
internal static class OutboxRegistration
{
    /// <summary>Adds the inbox and the outbox of a node, which use the node's store.</summary>
    public static void AddNodeOutbox(this IServiceCollection services, IReadOnlyList<ServiceClass> classes)
    {
        services.AddSingleton<SenderStore, NodeSenderStore>();
        services.AddSingleton(CreateSettings);
        services.AddSingleton<SendCounts>();
        services.AddSingleton<OpenTransactions>();
        services.AddOutbox(classes, GetClock);
        services.AddSingleton(provider => new InboxSender(
            provider.GetRequiredService<ExternalMessages>(),
            new(provider.GetRequiredService<MeshOutbox>(), provider.GetService<NpgsqlDataSource>, GetClock(provider)),
            provider.GetRequiredService<KeySettings>().InboxRetention,
            provider.GetRequiredService<SendCounts>(),
            GetClock(provider)));

        static TimeProvider GetClock(IServiceProvider provider) => provider.GetRequiredService<NodeContext>().RequestClock;
    }

    /// <summary>
    /// Adds what a node and a process without a node share. The container must have a <see cref="SenderStore"/> and the
    /// <see cref="OutboxSettings"/>.
    /// </summary>
    public static void AddOutbox(this IServiceCollection services, IReadOnlyList<ServiceClass> classes, Func<IServiceProvider, TimeProvider> getClock)
    {
        services.AddSingleton(provider =>
        {
            var pipeline = provider.GetRequiredService<CallPipeline>();
            var store = provider.GetRequiredService<SenderStore>();
            return new ExternalMessages(
                store,
                provider.GetRequiredService<OutboxSettings>() with { ContextTypes = pipeline.ContextTypes },
                new(pipeline, provider.GetRequiredService<MeshAuthorizationOptions>(), classes, isNode: store is NodeSenderStore),
                getClock(provider));
        });
        services.AddSingleton(provider => new MeshOutbox(provider.GetRequiredService<ExternalMessages>(), getClock(provider)));
        services.AddSingleton<IMeshOutbox>(provider => provider.GetRequiredService<MeshOutbox>());
    }

    private static OutboxSettings CreateSettings(IServiceProvider provider)
    {
        var (node, settings) = (provider.GetRequiredService<NodeContext>(), provider.GetRequiredService<KeySettings>());
        var (peers, pipeline) = (provider.GetRequiredService<StorePeers>(), provider.GetRequiredService<CallPipeline>());
        return new(settings.MaxPayloadBytes, peers.ValidateReceiver, settings.Json, pipeline.GetSendFilters, node.ThrottledLog)
        {
            EventTypes = provider.GetRequiredService<EventTypeCheck>(),
            HasIncomingFilters = () => pipeline.Incoming is not null,
            IsTransient = provider.GetRequiredService<TransientPublisher>().Topics.IsDeclared,
            Clock = node.RequestClock,
        };
    }
}
