namespace Mesh;

/// <summary>
/// Sets the topic name of an event type. By default, the topic of both <c>OrderPlaced</c> and <c>Order.Placed</c> is <c>order-placed</c>.
/// </summary>
/// <remarks>
/// Mesh stores subscriptions by topic name, so you can safely rename a type that has this attribute. Derived types that the type lists with
/// <c>[JsonDerivedType]</c> belong to the same topic. Subscribers and listeners use the base type.
/// </remarks>
/// <param name="name">The name of the topic: 1 to 63 lowercase letters, digits and hyphens, starting with a letter.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct | AttributeTargets.Interface, Inherited = false)]
public sealed class MeshTopicAttribute(string name) : Attribute
{
    /// <summary>The name of the topic.</summary>
    public string Name { get; } = name;
}
