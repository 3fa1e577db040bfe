namespace Mesh;

/// <summary>
/// Sets the topic name of an event type. By default, the topic of both <c>OrderPlaced</c> and <c>Order.Placed</c> is <c>order-placed</c>.
/// </summary>
/// <remarks>
/// <para>
/// Mesh stores subscriptions by topic name, so you can safely rename a type that has this attribute. Derived types that the type lists with
/// <c>[JsonDerivedType]</c> belong to the same topic. Subscribers and listeners use the base type.
/// </para>
/// <para>
/// Without <c>[MeshTopic]</c>, types with the same name in different namespaces share a topic. If a subscriber on the publisher's node
/// takes the other type, <c>Publish</c> throws an <c>ArgumentException</c>. To publish a copy of a subscriber's type, give both types this
/// attribute with the same name. A subscriber on another node checks the members of each event on delivery.
/// </para>
/// <para>
/// To keep several kinds of events in one order, give them one topic. List them with <c>[JsonDerivedType]</c> on a base type or an
/// interface, and subscribe to that type. If you publish an event as <c>object</c>, or as a base type or an interface without these
/// attributes, the event's own type chooses the topic.
/// </para>
/// </remarks>
/// <param name="name">The name of the topic: 1 to 63 lowercase letters, digits and hyphens, starting with a letter.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct | AttributeTargets.Interface, Inherited = false)]
public sealed class MeshTopicAttribute(string name) : Attribute
{
    /// <summary>The name of the topic.</summary>
    public string Name { get; } = name;
}
