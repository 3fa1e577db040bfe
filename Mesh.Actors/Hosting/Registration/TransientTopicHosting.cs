using System.Security.Cryptography;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.Keys;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>Lets a node publish transient events, and hold the keys of transient topics if it declares any.</summary>
internal static class TransientTopicHosting
{
    /// <summary>Adds the service that holds the keys, if it is needed.</summary>
    internal static MeshOptions WithTransientTopics(this MeshOptions options, MeshBuilder builder)
    {
        options = options with { TransientTopics = builder.TransientTopics };
        var definition = options.DefinitionOf(TopicKey.TransientService);
        if (options.TransientTopics.IsEmpty || builder.IsCallerOnly || definition.Type is not null)
        {
            return options;
        }

        // Each listening node has a request waiting for each of its keys.
        var service = definition with { Type = typeof(TransientTopicService), Concurrency = 2 * RecentEvents.MaxWaiting };
        return options with { Services = [.. options.Services.Where(other => other.Name != service.Name), service] };
    }

    /// <summary>Returns an error for each service that conflicts with a transient topic.</summary>
    internal static IEnumerable<string> ValidateTransientTopics(this MeshOptions options)
    {
        if (options.DefinitionOf(TopicKey.TransientService).Type is { } type && type != typeof(TransientTopicService))
        {
            yield return $"The service name '{TopicKey.TransientService}' is reserved for the built-in service that delivers transient "
                + "events. Rename the application's service.";
        }

        var subscriptions = options.Subscriptions.Select(subscription => (subscription.Topic, subscription.Service)).Distinct();
        foreach (var (topic, service) in subscriptions.Where(subscription => options.TransientTopics.Contains(subscription.Topic)))
        {
            yield return $"The service '{service}' subscribes to the transient topic '{topic}', whose events reach only listeners. Remove "
                + "the method with [On] and use IMesh.Listen, or remove AddTransientTopic.";
        }
    }

    internal static void AddTransientTopics(this IServiceCollection services, MeshOptions options)
    {
        services.AddSingleton(provider =>
        {
            var runtime = provider.GetRequiredService<MeshRuntime>();
            return new TransientTopics(options.TransientTopics, () => runtime.State.View);
        });
        services.AddSingleton(provider =>
        {
            var runtime = provider.GetRequiredService<MeshRuntime>();
            var publisher = new TransientPublisher(
                provider.GetRequiredService<TransientTopics>(),
                provider.GetRequiredService<MeshClient>().SendAsync,
                options.Requests,
                runtime.Node,
                provider.GetRequiredService<TopicCounts>(),
                CreateRandom().NextInt64());
            runtime.ManagedNode.Drain.Add(publisher);
            runtime.Lifecycle.Exited += _ => publisher.Close();
            return publisher;
        });
        services.AddSingleton(provider =>
        {
            var runtime = provider.GetRequiredService<MeshRuntime>();
            return new TransientFeeds(
                provider.GetRequiredService<TransientTopics>(), runtime.Node, () => runtime.Services.IsDraining, CreateRandom())
            {
                MaxPayloadBytes = options.Requests.MaxPayloadBytes,
            };
        });
        services.AddSingleton<TopicCounts>();
    }

    /// <summary>The node's own seed is the same after a restart, but publishers and event numbers must differ.</summary>
    private static Random CreateRandom() => new(RandomNumberGenerator.GetInt32(int.MaxValue));
}
