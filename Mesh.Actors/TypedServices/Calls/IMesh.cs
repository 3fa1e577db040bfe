using System.Diagnostics.CodeAnalysis;

namespace Mesh;

/// <summary>Calls typed services, wherever their keys are, and listens to their events. Thread-safe.</summary>
/// <remarks>
/// The instance that a typed service, or one of its scoped or transient dependencies, takes in its constructor belongs to the current
/// request: calls end by that request's deadline, and are not repeated when the request is retried.
/// </remarks>
[SuppressMessage("Naming", "CA1716", Justification = "Get is a keyword of Visual Basic only inside of properties.")]
public interface IMesh
{
    /// <summary>Returns the service of a key. Nothing is sent before a method is called, and any number may be called.</summary>
    /// <remarks>
    /// A call that gets no result throws a <see cref="MeshException"/>, and an <see cref="OperationCanceledException"/> if its caller
    /// cancelled it.
    /// </remarks>
    /// <typeparam name="T">The contract: an interface with <see cref="MeshServiceAttribute"/>.</typeparam>
    /// <param name="key">1 to 1,024 bytes of UTF-8.</param>
    /// <exception cref="ArgumentException">The interface is no contract; lists every fault.</exception>
    T Get<T>(string key)
        where T : class;

    /// <inheritdoc cref="Get{T}(string)"/>
    /// <param name="key">1 to 1,024 bytes of UTF-8.</param>
    /// <param name="options">
    /// Settings of the calls. With a <see cref="RequestOptions.RequestId"/> only one call can be made, and repeated.
    /// </param>
    T Get<T>(string key, RequestOptions options)
        where T : class => throw new NotSupportedException($"{GetType()} takes no options.");

    /// <summary>Returns the events of a topic's key from now on, until that is cancelled or the program stops.</summary>
    /// <remarks>
    /// It begins when the key has answered, usually within a millisecond of the enumeration's start: where no event of that moment may be
    /// missed, use <see cref="ListenAfter{T}"/>. Each event comes at most once, in their order. The enumeration outlasts failures of other
    /// nodes; what was lost meanwhile shows with the next event, as a gap in <see cref="MeshEvent{T}.Number"/>. No publisher waits for a
    /// listener: one that is too far behind gets a <see cref="MeshException"/> with the code <c>listener-too-slow</c>.
    /// </remarks>
    /// <typeparam name="T">The events' type.</typeparam>
    /// <param name="key">The topic's key: 1 to 900 bytes of UTF-8.</param>
    /// <param name="cancellation">Ends the enumeration.</param>
    /// <exception cref="ArgumentException">The type can't be that of events, or the key is invalid.</exception>
    [SuppressMessage("ApiDesign", "RS0027", Justification = "It was released before the overload with options.")]
    IAsyncEnumerable<MeshEvent<T>> Listen<T>(string key, CancellationToken cancellation = default)
        where T : notnull => throw new NotSupportedException($"{GetType()} has no events.");

    /// <summary>
    /// Returns the events of a topic's key after one: first those that its node still has in memory, then all later ones.
    /// </summary>
    /// <inheritdoc cref="Listen{T}(string, CancellationToken)"/>
    /// <param name="key">The topic's key: 1 to 900 bytes of UTF-8.</param>
    /// <param name="after">The number of the last event that the listener has; 0 for none.</param>
    /// <param name="cancellation">Ends the enumeration.</param>
    IAsyncEnumerable<MeshEvent<T>> ListenAfter<T>(string key, long after, CancellationToken cancellation = default)
        where T : notnull => throw new NotSupportedException($"{GetType()} has no events.");

    /// <summary>Returns the events of a topic's key, and reports those that the listener has missed.</summary>
    /// <inheritdoc cref="Listen{T}(string, CancellationToken)"/>
    /// <param name="key">The topic's key: 1 to 900 bytes of UTF-8.</param>
    /// <param name="options">Where to begin, and the callback for missed events.</param>
    /// <param name="cancellation">Ends the enumeration.</param>
    IAsyncEnumerable<MeshEvent<T>> Listen<T>(string key, TopicListenOptions options, CancellationToken cancellation)
        where T : notnull => throw new NotSupportedException($"{GetType()} has no events.");
}
