using System.Security.Cryptography;
using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.Background;

/// <summary>Registers the components that publish, deliver and listen to events.</summary>
internal static class EventRegistration
{
    /// <param name="services">The container.</param>
    /// <param name="classes">The services that this node offers.</param>
    /// <param name="transientTopics">The names of the topics that this node has declared transient.</param>
    public static void AddEvents(this IServiceCollection services, IReadOnlyList<ServiceClass> classes, IEnumerable<string> transientTopics)
    {
        services.AddSingleton<TopicCounts>();
        services.AddSingleton<NodeTopics>();
        services.AddSingleton(_ => new EventTypeCheck(classes.Select(service => service.Contract)));
        services.AddSingleton(provider =>
            ActivatorUtilities.CreateInstance<SubscriberDirectory>(provider, provider.GetRequiredService<NodeContext>().RequestClock));
        services.AddSingleton(CreateListeners);
        services.AddSingleton(provider => new TransientTopics(transientTopics, provider.GetRequiredService<Func<MeshView>>()));
        services.AddSingleton(CreatePublisher);
        services.AddSingleton(CreateFeeds);
    }

    private static Listeners CreateListeners(IServiceProvider provider)
    {
        var transient = provider.GetRequiredService<TransientTopics>();
        var listeners = new Listeners(
            provider.GetRequiredService<MeshClient>().SendAsync,
            provider.GetRequiredService<RequestLimits>().MaxDeadline,
            provider.GetRequiredService<NodeContext>(),
            provider.GetRequiredService<TopicCounts>())
        {
            IsTransient = topic => transient.InCluster.Contains(topic),
        };
        provider.GetService<IHostApplicationLifetime>()?.ApplicationStopping.Register(listeners.Dispose);
        return listeners;
    }

    private static TransientPublisher CreatePublisher(IServiceProvider provider)
    {
        SendRequest send = provider.GetRequiredService<MeshClient>().SendAsync;
        var publisher = ActivatorUtilities.CreateInstance<TransientPublisher>(provider, send, CreateRandom().NextInt64());
        provider.GetRequiredService<Drain>().Add(publisher);
        provider.GetRequiredService<INodeExit>().Exited += _ => publisher.Close();
        return publisher;
    }

    private static TransientFeeds CreateFeeds(IServiceProvider provider)
    {
        var hosts = provider.GetRequiredService<ServiceHosts>();
        return new(provider.GetRequiredService<TransientTopics>(), provider.GetRequiredService<NodeContext>(), () => hosts.IsDraining, CreateRandom())
        {
            MaxPayloadBytes = provider.GetRequiredService<RequestLimits>().MaxPayloadBytes,
        };
    }

    /// <summary>The node's own seed is the same after a restart, but publishers and event numbers must differ.</summary>
    private static Random CreateRandom() => new(RandomNumberGenerator.GetInt32(int.MaxValue));
}
