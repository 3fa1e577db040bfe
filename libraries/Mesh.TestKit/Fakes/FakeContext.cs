using System.Diagnostics.CodeAnalysis;

namespace Mesh;

/// <summary>A fake <see cref="IMeshContext{T}"/> for unit tests that create a service with <c>new</c>.</summary>
/// <typeparam name="T">The type of the value.</typeparam>
/// <param name="value">The value, or null for a call without one.</param>
public sealed class FakeContext<T>(T? value) : IMeshContext<T>
    where T : class
{
    private readonly T? _value = value;

    /// <inheritdoc/>
    public T Value => _value ?? throw MeshException.Unauthenticated($"The call has no {typeof(T).Name} in its request context.");

    /// <inheritdoc/>
    public bool TryGetValue([NotNullWhen(true)] out T? value) => (value = _value) is not null;
}
