using Mesh.Background;
using Mesh.Configuration;
using Mesh.Keys;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.Hosting;

/// <summary>Runs topics on a node whose services publish or subscribe to events, and registers listeners on every node.</summary>
internal static class TopicHosting
{
    /// <summary>Adds the service that runs topics, if it is needed.</summary>
    internal static MeshOptions WithTopics(this MeshOptions options, IReadOnlyList<ServiceClass> services)
    {
        if (!services.Any(service => service.UsesEvents) || options.DefinitionOf(TopicKey.Service).Type is not null)
        {
            return options;
        }

        // Override the service defaults: a topic key needs one owner, and waiting listeners must leave room in the queue for publishers.
        var topics = options.DefinitionOf(TopicKey.Service);
        return options with
        {
            Subscriptions = [.. services.SelectMany(service => Subscription.FromContract(service.Contract))],
            Services =
            [
                .. options.Services.Where(service => service.Name != TopicKey.Service),
                topics with
                {
                    Type = typeof(TopicService),
                    Affinity = Affinity.Strict,
                    Policy = ServiceDefinitionReader.OwnerPolicy,
                    QueueLimit = topics.QueueLimit + RecentEvents.MaxWaiting,
                    LargeRequestLimit = topics.LargeRequestLimit + RecentEvents.MaxWaiting,
                    MailboxLimit = Math.Max(topics.MailboxLimit, 1_024),
                    BackgroundLimit = null,
                    MessageOrder = MessageOrder.Relaxed, // its messages never fail
                    MessageAttempts = ServiceDefinition.DefaultMessageAttempts,
                },
            ],
        };
    }

    /// <summary>Returns an error for each problem that prevents the delivery of events.</summary>
    internal static IEnumerable<string> ValidateTopics(this MeshOptions options, IReadOnlyList<ServiceClass> services)
    {
        var topics = options.DefinitionOf(TopicKey.Service);
        foreach (var service in services.Where(service => service.UsesEvents))
        {
            var definition = options.DefinitionOf(service.Contract.Name);
            if (topics.Type != typeof(TopicService))
            {
                yield return $"{TypeNames.Of(service.Type)} publishes or subscribes to events, but the application has a service named "
                    + $"'{TopicKey.Service}'. That name is reserved for the built-in service that delivers events. "
                    + "Rename the application's service.";
            }
            else if (definition.IsDurable != topics.IsDurable)
            {
                yield return $"{TypeNames.Of(service.Type)} publishes or subscribes to events, so its state and the topics must be in the "
                    + $"same store. mesh.services.{(topics.IsDurable ? definition : topics).Name}.state is memory; it must be auto.";
            }
        }

        var named = services.SelectMany(service => service.Contract.Methods).Select(method => method.On?.Topic).OfType<Topic>()
            .DistinctBy(topic => topic.Type)
            .Where(topic => !topic.Type.IsDefined(typeof(MeshTopicAttribute), inherit: false)) // such types share a name on purpose
            .GroupBy(topic => topic.Name, topic => topic.Type.FullName);
        foreach (var types in named.Where(types => types.Count() > 1))
        {
            yield return $"The event types {string.Join(" and ", types)} have the same topic name, '{types.Key}'. "
                + "Give one type a different topic name with [MeshTopic(\"name\")].";
        }
    }

    internal static void AddListeners(this IServiceCollection services) => services.AddSingleton(provider =>
    {
        var runtime = provider.GetRequiredService<MeshRuntime>();
        var transient = provider.GetRequiredService<TransientTopics>();
        var listeners = new Listeners(
            provider.GetRequiredService<MeshClient>().SendAsync,
            runtime.Options.Requests.MaxDeadline,
            runtime.Node,
            provider.GetRequiredService<TopicCounts>())
        {
            IsTransient = topic => transient.InCluster.Contains(topic),
        };
        provider.GetService<IHostApplicationLifetime>()?.ApplicationStopping.Register(listeners.Dispose);
        return listeners;
    });

    /// <summary>Starts the topics of a node whose store is open, if it runs any.</summary>
    /// <exception cref="OperationCanceledException">The startup was canceled.</exception>
    internal static async Task StartTopicsAsync(
        this MeshRuntime runtime, NodeTopics nodeTopics, MeshClient client, TypedServiceSet typed, CancellationToken cancellation)
    {
        var topics = runtime.Options.DefinitionOf(TopicKey.Service);
        if (topics.Type != typeof(TopicService))
        {
            return;
        }

        if (topics.IsDurable)
        {
            await nodeTopics.StartStoredAsync(runtime.Options.Subscriptions, cancellation).ConfigureAwait(false);
        }
        else
        {
            nodeTopics.StartInMemory(client.SendAsync, runtime.Options.Requests.MaxDeadline, runtime.Options.DefinitionOf, typed);
            runtime.ManagedNode.Drain.Add(nodeTopics.Mail!);
        }
    }
}
