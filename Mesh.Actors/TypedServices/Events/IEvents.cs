namespace Mesh;

/// <summary>Publishes events, and subscribes to them: a parameter of the constructor of a typed service.</summary>
/// <remarks>
/// An event's type names its topic (<see cref="MeshTopicAttribute"/>), and a topic has keys, as a service has. Events and subscriptions
/// leave with the request's changes: if its method throws, none does. With a store, an event takes effect once in each subscribing key,
/// and those of one topic's key in their order. Without one, events and subscriptions are lost with the node that has them.
/// </remarks>
public interface IEvents
{
    /// <summary>Publishes an event under the key of the request.</summary>
    /// <typeparam name="T">The event's type.</typeparam>
    /// <param name="value">The event; at most 64 KiB as JSON.</param>
    /// <exception cref="ArgumentException">The type can't be that of events, the key is too long, or the event too large.</exception>
    /// <exception cref="InvalidOperationException">The request has ended, or its method only reads.</exception>
    void Publish<T>(T value)
        where T : notnull;

    /// <summary>Publishes an event under any key.</summary>
    /// <inheritdoc cref="Publish{T}(T)"/>
    /// <param name="key">The topic's key: 1 to 900 bytes of UTF-8.</param>
    /// <param name="value">The event; at most 64 KiB as JSON.</param>
    void Publish<T>(string key, T value)
        where T : notnull;

    /// <summary>
    /// Lets the key of the request get the events of a topic's key, by the method that has <see cref="OnAttribute{T}"/>. With a store it
    /// gets all that are published after this request has ended. To subscribe twice is the same as once.
    /// </summary>
    /// <typeparam name="T">The events' type.</typeparam>
    /// <param name="key">
    /// The topic's key: 1 to 900 bytes of UTF-8. There are no wildcards; for all keys, use <see cref="OnAttribute{T}.AllKeysTo"/>.
    /// </param>
    /// <exception cref="ArgumentException">The key is invalid, or the service has no method for such events.</exception>
    /// <exception cref="InvalidOperationException">The request has ended, or its method only reads.</exception>
    void Subscribe<T>(string key)
        where T : notnull;

    /// <summary>Ends a subscription, if there is one. Events that were published before still come.</summary>
    /// <inheritdoc cref="Subscribe{T}"/>
    void Unsubscribe<T>(string key)
        where T : notnull;
}
