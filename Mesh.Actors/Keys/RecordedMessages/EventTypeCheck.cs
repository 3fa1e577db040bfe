using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Refuses an event that would reach a subscriber of this node as another type of the same name. Immutable.</summary>
/// <remarks>
/// Two types may share a topic on purpose, for example when publisher and subscriber each declare a copy of the event. One of the types
/// must then name the topic. Subscribers on other nodes check the members of each event when it is delivered.
/// </remarks>
/// <param name="contracts">The contracts of this node's services.</param>
internal sealed class EventTypeCheck(IEnumerable<ServiceContract> contracts)
{
    private readonly ILookup<string, (Type Contract, Type Event)> _subscribers = (
        from contract in contracts
        from method in contract.Methods
        where method.On is not null && !NamesTopic(method.On.Topic.Type)
        select (method.On!.Topic, Contract: contract.Type))
        .ToLookup(subscriber => subscriber.Topic.Name, subscriber => (subscriber.Contract, subscriber.Topic.Type));

    /// <summary>Checks an event that is being published.</summary>
    /// <param name="topic">The topic, with the type that the publisher uses.</param>
    /// <exception cref="ArgumentException">A subscriber takes another type of the same name.</exception>
    public void Validate(Topic topic)
    {
        foreach (var (contract, subscribed) in _subscribers[topic.Name])
        {
            if (subscribed != topic.Type && !NamesTopic(topic.Type))
            {
                throw new ArgumentException(
                    $"Cannot publish {topic.Type.FullName}: its topic, '{topic.Name}', is also the topic of {subscribed.FullName}, so "
                    + $"{TypeNames.Of(contract)} would receive it. If both types are the same event, add [MeshTopic(\"{topic.Name}\")] to "
                    + "them. Otherwise, give one of the types another topic with [MeshTopic].");
            }
        }
    }

    private static bool NamesTopic(Type type) => type.IsDefined(typeof(MeshTopicAttribute), inherit: false);
}
