namespace Mesh;

/// <summary>
/// A fake <see cref="ILocal{T}"/> for unit tests that create a service with <c>new</c>. Call <see cref="Reset"/> to test that the service
/// creates its live object again.
/// </summary>
/// <typeparam name="T">The type of the live object.</typeparam>
public sealed class FakeLocal<T> : ILocal<T>
    where T : class
{
    private readonly Func<T> _create;
    private T? _value;

    /// <summary>Creates a fake whose <see cref="Value"/> calls the parameterless constructor of the type.</summary>
    public FakeLocal()
        : this(Activator.CreateInstance<T>)
    {
    }

    /// <summary>Creates a fake whose <see cref="Value"/> calls a delegate.</summary>
    /// <param name="create">Creates the object in place of dependency injection.</param>
    public FakeLocal(Func<T> create) => _create = create;

    /// <inheritdoc/>
    public T Value => GetOrCreate(_create);

    /// <inheritdoc/>
    public bool IsCreated => _value is not null;

    /// <inheritdoc/>
    public T GetOrCreate(Func<T> create) => _value ??= create();

    /// <inheritdoc/>
    public async ValueTask<T> GetOrCreateAsync(Func<ValueTask<T>> create) => _value ??= await create().ConfigureAwait(false);

    /// <inheritdoc/>
    public void Reset()
    {
        (var dropped, _value) = (_value, null);
        if (dropped is IAsyncDisposable disposable)
        {
            _ = disposable.DisposeAsync().AsTask(); // a node does not wait either
        }
        else
        {
            (dropped as IDisposable)?.Dispose();
        }
    }
}
