using Mesh.TypedServices;

namespace Mesh;

/// <summary>
/// Marks a method of a contract as an event handler. The events of a topic key are delivered to the service key with the same name, and to
/// all keys that have called <c>IEvents.Subscribe</c>.
/// </summary>
/// <remarks>
/// The method takes one <typeparamref name="T"/> or one <see cref="MeshEvent{T}"/>, and optionally a cancellation token. Like a service
/// with <c>IState&lt;T&gt;</c>, the service runs the requests that change a key one at a time. The method is internal, so HTTP callers
/// cannot call it.
/// </remarks>
/// <typeparam name="T">The event type.</typeparam>
[AttributeUsage(AttributeTargets.Method, Inherited = false)]
public sealed class OnAttribute<T> : Attribute, IOnAttribute
    where T : notnull
{
    /// <summary>
    /// Whether only keys that have subscribed receive events. If true, the key with the same name is not subscribed automatically.
    /// </summary>
    public bool ByRequest { get; set; }

    /// <summary>
    /// The service key that receives the events of all keys of the topic, instead of the key with the same name. It must be 1 to 63
    /// lowercase letters, digits and hyphens, starting with a letter. Other keys can still subscribe to individual topic keys.
    /// </summary>
    public string? AllKeysTo { get; set; }

    Type IOnAttribute.EventType => typeof(T);
}
