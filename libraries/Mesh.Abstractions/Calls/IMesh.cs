using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Mesh;

/// <summary>Calls typed services on any node of the cluster, and listens to their events. This type is thread-safe.</summary>
/// <remarks>
/// <para>
/// If a typed service, or one of its scoped or transient dependencies, takes <see cref="IMesh"/> in its constructor, the instance belongs
/// to the current request. Calls through that instance end at the request's deadline at the latest.
/// </para>
/// <para>
/// If Mesh retries the request, the method runs again. Its calls to Mesh services with stored state take effect only once, because they
/// receive their first reply. Calls to other services and to external APIs can take effect again.
/// </para>
/// <para>
/// For a request, a repeated call gets its first reply for five minutes. For a message or a reminder, it does so as long as Mesh
/// retries. That extends through intermediate services that have stored state. Identical calls are matched by their order.
/// </para>
/// <para>
/// The <c>IMesh</c> of a singleton, or of a scope that you create, does not belong to a request, so its calls take effect again in a
/// retry. The same holds for an <c>IMesh</c> that is used after its request has ended.
/// </para>
/// </remarks>
[SuppressMessage("Naming", "CA1716", Justification = "Get is a keyword of Visual Basic only inside of properties.")]
public interface IMesh
{
    /// <summary>
    /// Returns a proxy that calls a service for one key. Creating the proxy sends no request, and the proxy can be reused.
    /// </summary>
    /// <remarks>
    /// A call that fails throws a <see cref="MeshException"/>. A call that you cancel throws an <see cref="OperationCanceledException"/>.
    /// </remarks>
    /// <typeparam name="T">The contract of the service: an interface with <see cref="MeshServiceAttribute"/>.</typeparam>
    /// <param name="key">The key: 1 to 1,024 bytes of UTF-8.</param>
    /// <exception cref="ArgumentException">The interface is not a valid contract. The message lists all errors.</exception>
    T Get<T>(string key)
        where T : class;

    /// <inheritdoc cref="Get{T}(string)" path="/*[not(self::param)]"/>
    /// <param name="key">The key: 1 to 1,024 bytes of UTF-8.</param>
    /// <param name="options">
    /// The settings for all calls through the proxy. If you set <see cref="RequestOptions.RequestId"/>, use the proxy for only one call and
    /// its retries.
    /// </param>
    T Get<T>(string key, RequestOptions options)
        where T : class;

    /// <summary>Returns a proxy for the key that a reference names. Use this overload to call a named implementation of a contract.</summary>
    /// <inheritdoc cref="Get{T}(string)" path="/*[not(self::param) and not(self::summary)]"/>
    /// <param name="reference">The service and the key.</param>
    [OverloadResolutionPriority(-1)]
    T Get<T>(MeshRef<T> reference)
        where T : class;

    /// <inheritdoc cref="Get{T}(MeshRef{T})" path="/*[not(self::param)]"/>
    /// <param name="reference">The service and the key.</param>
    /// <param name="options">The settings for all calls through the proxy.</param>
    [OverloadResolutionPriority(-1)]
    T Get<T>(MeshRef<T> reference, RequestOptions options)
        where T : class;

    /// <summary>
    /// Returns an <see cref="IMesh"/> whose calls carry a value in their request context, in addition to the values of the current call.
    /// </summary>
    /// <remarks>
    /// The returned object keeps only the values that you set. Each call takes its other values from the code that makes that call.
    /// </remarks>
    /// <typeparam name="T">A type that is registered with <c>AddContext</c>.</typeparam>
    /// <param name="value">The value. It replaces an existing value of the same type.</param>
    /// <exception cref="InvalidOperationException">The type is not registered.</exception>
    /// <exception cref="ArgumentException">The context would exceed 4 KiB after compression.</exception>
    /// <exception cref="NotSupportedException">This is a client outside the cluster. The gateway sets the context of a client.</exception>
    IMesh WithContext<T>(T value)
        where T : class;

    /// <summary>
    /// Sends durable one-way messages and events from code outside a stateful service, such as an endpoint or a broker's consumer. The task
    /// completes when they are stored, and does not wait for their delivery.
    /// </summary>
    /// <remarks>
    /// <para>
    /// The messages of one send are stored together, or not at all. If the method throws, they may have been stored. To retry safely, set
    /// <see cref="SendOptions.MessageId"/>. Concurrent sends have no order.
    /// </para>
    /// <para>
    /// In a <c>TransactionScope</c>, the messages commit with the scope. Mesh inserts them on a connection from the container's
    /// <c>NpgsqlDataSource</c>, and a failed insert aborts the scope. Open all connections of the scope from that data source, and close
    /// them before the send. With a second connection, the scope fails when it is disposed of, and stores nothing.
    /// </para>
    /// </remarks>
    /// <param name="write">A synchronous delegate that sends the messages and publishes the events.</param>
    /// <param name="options">The message ID and the deadline.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="MeshException">
    /// A filter refuses a message, a receiver's mailbox is full, a receiver knows the message ID with another method, or the store is unavailable.
    /// </exception>
    /// <exception cref="ArgumentException">A message or an option is invalid.</exception>
    /// <exception cref="InvalidOperationException">
    /// The node has no store, the caller is a method of a stateful service, a transaction of a <c>DbContext</c> with <c>UseMeshOutbox</c>
    /// is open, or the send cannot join the <c>TransactionScope</c>.
    /// </exception>
    /// <exception cref="NotSupportedException">This is a client outside the cluster.</exception>
    ValueTask SendAsync(Action<IOutgoingMessages> write, SendOptions options = default, CancellationToken cancellationToken = default);

    /// <summary>Returns a query for the keys of a service that has stored state. Creating the query sends no request.</summary>
    /// <typeparam name="TContract">The contract of the service.</typeparam>
    /// <typeparam name="TState">The type of the service's state.</typeparam>
    /// <exception cref="ArgumentException">The interface is not a valid contract.</exception>
    MeshQuery<TState> Query<TContract, TState>()
        where TContract : class
        where TState : class;

    /// <summary>Returns a query for the keys of a named implementation of a contract.</summary>
    /// <inheritdoc cref="Query{TContract, TState}()" path="/*[not(self::summary)]"/>
    /// <param name="service">The service's name.</param>
    MeshQuery<TState> Query<TContract, TState>(string service)
        where TContract : class
        where TState : class;

    /// <summary>
    /// Publishes an event of a transient topic, which the application has declared with <c>AddTransientTopic</c>. The event is not stored,
    /// and reaches each listener at most once.
    /// </summary>
    /// <remarks>
    /// <para>
    /// The task completes when the event is queued, and does not confirm delivery. It waits only while this node has a backlog. The
    /// events of one node and topic key arrive in the order in which they are queued.
    /// </para>
    /// <para>
    /// The event leaves immediately, even if the calling method fails later. To publish after a method's commit, use <c>IEvents</c>.
    /// </para>
    /// <para>
    /// Code that runs again publishes again. That can be a retried message or step that calls <c>PublishAsync</c>, or a retried call
    /// that has changed nothing that is stored. In a workflow, call <c>PublishAsync</c> only inside a step, because each replay would
    /// repeat the event.
    /// </para>
    /// <para>
    /// Event numbers are consecutive, but start at a large random value. A listener that starts after the number 0 therefore first gets
    /// <c>OnMissed</c>.
    /// </para>
    /// </remarks>
    /// <typeparam name="T">The event type.</typeparam>
    /// <param name="key">The topic key: 1 to 900 bytes of UTF-8.</param>
    /// <param name="value">The event. Its maximum size is 64 KiB of JSON.</param>
    /// <param name="cancellationToken">Ends the wait. An event that is already queued is still sent.</param>
    /// <exception cref="ArgumentException">The type is not a valid event type, the key is invalid, or the event is too large.</exception>
    /// <exception cref="InvalidOperationException">This node has not declared the topic transient.</exception>
    /// <exception cref="MeshException">A filter has refused the event, or this node has left its cluster.</exception>
    /// <exception cref="NotSupportedException">This is a client outside the cluster.</exception>
    ValueTask PublishAsync<T>(string key, T value, CancellationToken cancellationToken = default)
        where T : notnull;

    /// <summary>
    /// Listens to new events of a topic key (publish/subscribe). The enumeration continues until you cancel it or the application stops.
    /// </summary>
    /// <remarks>
    /// <para>
    /// Listening starts when the topic key has answered, usually within a millisecond after the enumeration starts. An event that is
    /// published at that moment may be missed. To avoid that, use <see cref="ListenAfter{T}"/>.
    /// </para>
    /// <para>
    /// Events arrive in order, and at most once. The enumeration continues when other nodes fail. Events that were lost during a failure
    /// appear as a gap in <see cref="MeshEvent{T}.Number"/>.
    /// </para>
    /// <para>
    /// Publishers never wait for a listener. A listener that falls too far behind receives a <see cref="MeshException"/> with the code
    /// <c>listener-too-slow</c>.
    /// </para>
    /// </remarks>
    /// <typeparam name="T">The event type.</typeparam>
    /// <param name="key">The topic key: 1 to 900 bytes of UTF-8.</param>
    /// <param name="cancellationToken">A token that ends the enumeration.</param>
    /// <exception cref="ArgumentException">The type is not a valid event type, or the key is invalid.</exception>
    [SuppressMessage("ApiDesign", "RS0027", Justification = "The longer overload differs in a required parameter.")]
    IAsyncEnumerable<MeshEvent<T>> Listen<T>(string key, CancellationToken cancellationToken = default)
        where T : notnull;

    /// <summary>
    /// Listens to the events of a topic key that follow a given event number. The enumeration first returns the events that the key's node
    /// still has in memory, and then returns new events.
    /// </summary>
    /// <inheritdoc cref="Listen{T}(string, CancellationToken)" path="/*[not(self::param)]"/>
    /// <param name="key">The topic key: 1 to 900 bytes of UTF-8.</param>
    /// <param name="after">The number of the last event that the listener has received, or 0 if it has received none.</param>
    /// <param name="cancellationToken">A token that ends the enumeration.</param>
    IAsyncEnumerable<MeshEvent<T>> ListenAfter<T>(string key, long after, CancellationToken cancellationToken = default)
        where T : notnull;

    /// <summary>Listens to the events of a topic key, and reports missed events to a callback.</summary>
    /// <inheritdoc cref="Listen{T}(string, CancellationToken)" path="/*[not(self::param)]"/>
    /// <param name="key">The topic key: 1 to 900 bytes of UTF-8.</param>
    /// <param name="options">The starting position, and the callbacks.</param>
    /// <param name="cancellationToken">A token that ends the enumeration.</param>
    IAsyncEnumerable<MeshEvent<T>> Listen<T>(string key, TopicListenOptions options, CancellationToken cancellationToken)
        where T : notnull;
}
