namespace Mesh;

/// <summary>
/// The state of a key: a parameter of the constructor of a typed service, which then has one writer for each key, or of a
/// <see cref="KeyedActor"/>.
/// </summary>
/// <remarks>
/// <para>
/// A request's changes take effect when it has succeeded. If its method throws, or is cancelled, the key keeps the state from before.
/// Methods with <see cref="ReadOnlyAttribute"/> see what the last successful request left.
/// </para>
/// <para>
/// State outlives nodes that have a store (<c>mesh.state</c>): a request's changes are stored before its caller gets the reply. Nodes that
/// only their own machine can reach have one by default.
/// </para>
/// <para>
/// Without one, state is in the memory of the node that owns the key. It is lost when that node ends, and when the key moves to another one
/// because nodes join or leave; not while the node merely can't reach the others. A key with state stays in memory until
/// <see cref="Clear"/>, or until it had no request for the service's <c>forget-after</c>.
/// </para>
/// <para>
/// Sealed records whose members are immutable cost nothing to protect. State of any other type is copied through JSON for each request that
/// uses it.
/// </para>
/// </remarks>
/// <typeparam name="T">A class that JSON brings back as it was; this is checked when the node starts.</typeparam>
public interface IState<T>
    where T : class, new()
{
    /// <summary>The state; a new <typeparamref name="T"/> if there is none.</summary>
    /// <exception cref="InvalidOperationException">It is assigned by a method with <see cref="ReadOnlyAttribute"/>, or used after its
    /// request has ended.</exception>
    T Value { get; set; }

    /// <summary>Removes the state. The key keeps its reminders and subscriptions; <see cref="DeleteKey"/> removes those as well.</summary>
    /// <exception cref="InvalidOperationException">See <see cref="Value"/>.</exception>
    void Clear();

    /// <summary>Removes the state, cancels all reminders of the key, and ends its subscriptions, in the request's one commit.</summary>
    /// <remarks>
    /// State, reminders and subscriptions that the request adds afterwards are kept. Messages and events that are already on their way
    /// to the key are still delivered, and find empty state.
    /// </remarks>
    /// <exception cref="InvalidOperationException">See <see cref="Value"/>.</exception>
    void DeleteKey() => Clear();
}
