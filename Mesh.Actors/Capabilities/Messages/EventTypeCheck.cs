using System.Collections.Concurrent;
using System.Text.Json;
using Mesh.TypedServices;
using Microsoft.Extensions.Logging;

namespace Mesh.Capabilities;

/// <summary>Detects an event that would reach a subscriber of this node as another type of the same name. Thread-safe.</summary>
/// <remarks>
/// Two types may share a topic on purpose, for example when publisher and subscriber each declare a copy of the event. So an event is
/// refused only if the subscriber would get empty members. Subscribers on other nodes check each event when it is delivered.
/// </remarks>
/// <param name="contracts">The contracts of this node's services.</param>
/// <param name="json">JSON options for the events.</param>
/// <param name="log">The node's log.</param>
internal sealed class EventTypeCheck(IEnumerable<ServiceContract> contracts, JsonSerializerOptions json, ILogger log)
{
    private readonly ILookup<string, (Type Contract, Type Event)> _subscribers = (
        from contract in contracts
        from method in contract.Methods
        where method.On is not null && !NamesTopic(method.On.Topic.Type)
        select (method.On!.Topic, Contract: contract.Type))
        .ToLookup(subscriber => subscriber.Topic.Name, subscriber => (subscriber.Contract, subscriber.Topic.Type));

    private readonly ConcurrentDictionary<Type, bool> _loggedTypes = new();

    /// <summary>Checks an event that is being published.</summary>
    /// <param name="topic">The topic, with the type that the publisher uses.</param>
    /// <param name="value">The event as JSON.</param>
    /// <exception cref="ArgumentException">A subscriber takes an incompatible type of the same name.</exception>
    public void Validate(Topic topic, byte[] value)
    {
        foreach (var (contract, subscribed) in _subscribers[topic.Name])
        {
            if (subscribed == topic.Type || NamesTopic(topic.Type))
            {
                continue;
            }

            var comparison = MemberComparison.CompareEvent(json.GetTypeInfo(subscribed), value);
            if (comparison.HasRenamedMembers || comparison.LacksRequiredMembers)
            {
                throw new ArgumentException(
                    $"Cannot publish {topic.Type.FullName}: its topic, '{topic.Name}', is also the topic of {subscribed.FullName}, "
                    + $"so {TypeNames.Of(contract)} would receive an event with empty members. {comparison} "
                    + "Give one of the types another topic with [MeshTopic(\"name\")].",
                    nameof(value));
            }

            if (_loggedTypes.TryAdd(topic.Type, true))
            {
                log.TopicSharedByName(topic.Type.FullName!, topic.Name, subscribed.FullName!);
            }
        }
    }

    private static bool NamesTopic(Type type) => type.IsDefined(typeof(MeshTopicAttribute), inherit: false);
}
