using Mesh.TypedServices;

namespace Mesh;

/// <summary>
/// Lets a method of a contract take events: those of a topic's key go to the service's key of the same name, and to the keys that have
/// subscribed by <see cref="IEvents.Subscribe{T}"/>.
/// </summary>
/// <remarks>
/// The method has one parameter, a <typeparamref name="T"/> or a <see cref="MeshEvent{T}"/>, and may have a cancellation token. Its
/// service has one writer for each key, as with <see cref="IState{T}"/>.
/// </remarks>
/// <typeparam name="T">The events' type.</typeparam>
[AttributeUsage(AttributeTargets.Method, Inherited = false)]
public sealed class OnAttribute<T> : Attribute, IOnAttribute
    where T : notnull
{
    /// <summary>Whether only keys that have subscribed get events, and not the key of the same name.</summary>
    public bool ByRequest { get; set; }

    /// <summary>
    /// The one key of the service that gets the events of all keys of the topic, instead of the key of the same name: 1 to 63 lower-case
    /// letters, digits and hyphens, starting with a letter. Other keys can still subscribe to single keys of the topic.
    /// </summary>
    public string? AllKeysTo { get; set; }

    Type IOnAttribute.EventType => typeof(T);
}
