using Mesh.Background;
using Mesh.Configuration;
using Mesh.Keys;

namespace Mesh.Hosting;

/// <summary>Adds the built-in services for events to the services of a node, and starts them.</summary>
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

    /// <summary>Adds the service that holds the keys of transient topics, if it is needed.</summary>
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
