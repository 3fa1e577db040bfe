namespace Mesh;

/// <summary>
/// A live object of a key: an object that stays in memory between the key's requests, such as a cache, a connection or a game world. A
/// typed service takes this interface in its constructor.
/// </summary>
/// <remarks>
/// <para>
/// The object is never stored. Mesh disposes of it when the key is deactivated, when the key's state is loaded again, when a commit fails,
/// and when a method that has used the object throws or refuses its request. The object therefore never contains changes that the state
/// has lost. Be prepared to create it again in any method.
/// </para>
/// <para>A method with <see cref="ReadOnlyAttribute"/> cannot use the object, because it runs concurrently with other methods.</para>
/// <para>
/// Mesh also disposes of the object after <c>DeleteKey</c> and an expiry. If the node crashes, nothing is disposed of.
/// </para>
/// </remarks>
/// <typeparam name="T">The type of the object. A key has one object of each type.</typeparam>
public interface ILocal<T>
    where T : class
{
    /// <summary>
    /// The object. On first use, Mesh resolves it from a dependency injection scope of its own, or calls its constructor. The constructor
    /// can take registered services and the <see cref="MeshKey"/>.
    /// </summary>
    /// <exception cref="InvalidOperationException">The request has ended, or its method is read-only.</exception>
    T Value { get; }

    /// <summary>Whether the object exists.</summary>
    /// <exception cref="InvalidOperationException">The request has ended, or its method is read-only.</exception>
    bool IsCreated { get; }

    /// <summary>Returns the object, and creates it with a delegate if it does not exist. Use this to build the object from state.</summary>
    /// <param name="create">Creates the object. The object must not keep <see cref="IState{T}"/> or other objects of the request.</param>
    /// <exception cref="InvalidOperationException">The request has ended, or its method is read-only.</exception>
    T GetOrCreate(Func<T> create);

    /// <inheritdoc cref="GetOrCreate"/>
    ValueTask<T> GetOrCreateAsync(Func<ValueTask<T>> create);

    /// <summary>Disposes of the object now. The next use creates a new object.</summary>
    /// <exception cref="InvalidOperationException">The request has ended, or its method is read-only.</exception>
    void Reset();
}
