namespace Mesh;

/// <summary>
/// Collects messages and events that code outside a stateful service sends. They are stored together, or not at all. To start a workflow,
/// send its <c>StartAsync</c> as a message.
/// </summary>
/// <remarks>
/// Messages and events carry the current request context, and pass the send filters. Once they are stored, they have the guarantees of
/// <see cref="IMessages"/>. This type is not thread-safe.
/// </remarks>
public interface IOutgoingMessages : IMessages
{
    /// <summary>Publishes an event (publish/subscribe).</summary>
    /// <typeparam name="T">The event type.</typeparam>
    /// <param name="key">The topic key: 1 to 900 bytes of UTF-8.</param>
    /// <param name="value">The event. Its maximum size is 64 KiB of JSON.</param>
    /// <exception cref="ArgumentException">The type is not a valid event type, the key is invalid, or the event is too large.</exception>
    /// <exception cref="InvalidOperationException">The topic does not use the store.</exception>
    void Publish<T>(string key, T value)
        where T : notnull;

    /// <summary>Returns an object that adds to the same messages, with a further value in their request context.</summary>
    /// <typeparam name="T">A type that is registered with <c>AddContext</c>.</typeparam>
    /// <param name="value">The value. It replaces an existing value of the same type.</param>
    /// <exception cref="InvalidOperationException">The type is not registered.</exception>
    /// <exception cref="ArgumentException">The context would exceed 4 KiB after compression.</exception>
    IOutgoingMessages WithContext<T>(T value)
        where T : class;
}
