namespace Mesh;

/// <summary>
/// The state of a key. A typed service or a <see cref="KeyedActor"/> takes this interface in its constructor. The requests that change the
/// key then run one at a time.
/// </summary>
/// <remarks>
/// <para>
/// The changes of a request take effect when the request succeeds. If the method throws or is canceled, the key keeps its previous state. A
/// method with <see cref="ReadOnlyAttribute"/> sees the state after the last successful request.
/// </para>
/// <para>
/// With a store (<c>mesh.state</c>), state survives the loss of a node, because Mesh commits the changes before it replies to the caller.
/// Nodes that are reachable only from their own machine use an SQLite store by default. A node that has state and no store does not start.
/// </para>
/// <para>
/// With <c>mesh.state.store = memory</c>, state is in the memory of the key's owner. The state is lost when that node stops, and when the key moves
/// because nodes join or leave. The state is not lost merely because the node cannot reach other nodes. It stays in memory until you call
/// <see cref="Clear"/>, or until the key has had no request for the service's <c>forget-after</c> time.
/// </para>
/// <para>
/// For the best performance, use a sealed record with immutable members. Mesh copies state of any other type through JSON for each request
/// that uses it.
/// </para>
/// <para>
/// The service's <c>key-limit</c> counts the keys in a node's memory, and not their bytes, so lower it if states are large. At the
/// limit, a new key replaces an idle key, or is rejected as <c>Overloaded</c>. Mesh limits the size of stored state only. Keep state in
/// memory within that limit too if you may add a store later.
/// </para>
/// </remarks>
/// <typeparam name="T">The state type. It must survive a round trip through JSON, which the node checks at startup.</typeparam>
public interface IState<T>
    where T : class, new()
{
    /// <summary>Gets or sets the state. If the key has no state, the value is a new <typeparamref name="T"/>.</summary>
    /// <exception cref="InvalidOperationException">
    /// A method with <see cref="ReadOnlyAttribute"/> sets the state, or the request has ended.
    /// </exception>
    T Value { get; set; }

    /// <summary>
    /// Removes the state and the entries of the key's collections. The key keeps its reminders and subscriptions. To remove those as
    /// well, call <see cref="DeleteKey"/>.
    /// </summary>
    /// <exception cref="InvalidOperationException">The request has ended, or its method is read-only.</exception>
    void Clear();

    /// <summary>Removes the state and the collections, cancels all reminders, and ends all subscriptions, in the request's commit.</summary>
    /// <remarks>
    /// <para>
    /// State, reminders and subscriptions that the request adds afterward are kept. Events and messages without a delay that were
    /// already sent to the key are still delivered, and their methods see empty state.
    /// </para>
    /// <para>
    /// The deletion removes the job and the delayed messages that were sent to the key before it, whether they are scheduled, due, retrying
    /// or parked. If a message deletes the key, the work that others have sent after that message stays.
    /// </para>
    /// <para>
    /// Without a store, a key that has left memory does not know its subscriptions. Call <c>Unsubscribe</c> for each of them.
    /// </para>
    /// </remarks>
    /// <exception cref="InvalidOperationException">The request has ended, or its method is read-only.</exception>
    void DeleteKey();
}
