namespace Mesh;

/// <summary>Publishes events and subscribes to them (publish/subscribe). A typed service takes this interface in its constructor.</summary>
/// <remarks>
/// <para>
/// The type of an event determines its topic (see <see cref="MeshTopicAttribute"/>). Like a service, a topic has keys. Events and
/// subscriptions are committed together with the request's other changes. If the method throws, they are discarded.
/// </para>
/// <para>
/// With a store, each subscribing key receives an event as a message, with the guarantees of <see cref="IMessages"/>. The events of one
/// topic key arrive in order, but later events overtake a failed event unless the subscriber uses strict message order.
/// </para>
/// <para>Without a store, undelivered events and subscriptions are lost when the node that holds them stops.</para>
/// <para>The events of a transient topic are not stored. They leave after the commit, and reach only listeners.</para>
/// </remarks>
public interface IEvents
{
    /// <summary>Publishes an event. The topic key is the key of the current request.</summary>
    /// <typeparam name="T">The event type.</typeparam>
    /// <param name="value">The event. Its maximum size is 64 KiB of JSON.</param>
    /// <exception cref="ArgumentException">The type is not a valid event type, the key is too long, or the event is too large.</exception>
    /// <exception cref="InvalidOperationException">The request has ended, or its method is read-only.</exception>
    void Publish<T>(T value)
        where T : notnull;

    /// <summary>Publishes an event to the specified topic key.</summary>
    /// <inheritdoc cref="Publish{T}(T)" path="/*[not(self::param)]"/>
    /// <param name="key">The topic key: 1 to 900 bytes of UTF-8.</param>
    /// <param name="value">The event. Its maximum size is 64 KiB of JSON.</param>
    void Publish<T>(string key, T value)
        where T : notnull;

    /// <summary>
    /// Subscribes the key of the current request to a topic key. Mesh delivers the events to the method that has
    /// <see cref="OnAttribute{T}"/>. With a store, the key receives all events that are published after this request has ended. Subscribing
    /// again has no further effect.
    /// </summary>
    /// <typeparam name="T">The event type.</typeparam>
    /// <param name="key">
    /// The topic key: 1 to 900 bytes of UTF-8. Wildcards are not supported. To receive the events of all keys, use
    /// <see cref="OnAttribute{T}.AllKeysTo"/>.
    /// </param>
    /// <exception cref="ArgumentException">The key is invalid, the topic is transient, or the service has no method for it.</exception>
    /// <exception cref="InvalidOperationException">The request has ended, its method is read-only, or the key has too many subscriptions.</exception>
    void Subscribe<T>(string key)
        where T : notnull;

    /// <summary>Ends a subscription, if it exists. Events that were published earlier are still delivered.</summary>
    /// <inheritdoc cref="Subscribe{T}"/>
    void Unsubscribe<T>(string key)
        where T : notnull;
}
