using Mesh.Configuration;
using Mesh.Keys;
using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>Checks at startup that the services and topics of a node fit together.</summary>
internal static class TopicValidator
{
    /// <summary>Returns an error for each problem that prevents the delivery of events.</summary>
    /// <param name="services">The typed services of the node.</param>
    /// <param name="getDefinition">Returns the settings of a service.</param>
    /// <param name="builtInType">The type of the built-in service that delivers events.</param>
    public static IEnumerable<string> Validate(IReadOnlyList<ServiceClass> services, Func<string, ServiceDefinition> getDefinition, Type builtInType)
    {
        var topics = getDefinition(TopicKey.Service);
        foreach (var service in services.Where(service => service.UsesEvents))
        {
            var definition = getDefinition(service.Contract.Name);
            if (topics.Type != builtInType)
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

    /// <summary>Returns an error for each service that conflicts with a transient topic.</summary>
    public static IEnumerable<string> ValidateTransient(
        IEnumerable<string> transientTopics, IEnumerable<Subscription> subscriptions, Func<string, ServiceDefinition> getDefinition)
    {
        if (getDefinition(TopicKey.TransientService).Type is { } type && type != typeof(TransientTopicService))
        {
            yield return $"The service name '{TopicKey.TransientService}' is reserved for the built-in service that delivers transient "
                + "events. Rename the application's service.";
        }

        var subscribers = subscriptions.Select(subscription => (subscription.Topic, subscription.Service)).Distinct();
        foreach (var (topic, service) in subscribers.Where(subscriber => transientTopics.Contains(subscriber.Topic)))
        {
            yield return $"The service '{service}' subscribes to the transient topic '{topic}', whose events reach only listeners. Remove "
                + "the method with [On] and use IMesh.Listen, or remove AddTransientTopic.";
        }
    }
}
