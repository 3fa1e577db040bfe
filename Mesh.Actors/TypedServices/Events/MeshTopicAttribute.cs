namespace Mesh;

/// <summary>
/// Names the topic of an event's type. Without it the topic of <c>OrderPlaced</c> and of <c>Order.Placed</c> is <c>order-placed</c>.
/// </summary>
/// <remarks>
/// Subscriptions are stored by this name: a type that has it may be renamed. Types that derive from this one, and that it names with
/// <c>[JsonDerivedType]</c>, are events of the same topic; subscribers and listeners take the base.
/// </remarks>
/// <param name="name">The topic's name: 1 to 63 lower-case letters, digits and hyphens, a letter first.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct | AttributeTargets.Interface, Inherited = false)]
public sealed class MeshTopicAttribute(string name) : Attribute
{
    /// <summary>The topic's name.</summary>
    public string Name { get; } = name;
}
