using System.Diagnostics.CodeAnalysis;

namespace Mesh;

/// <summary>
/// Reads one value of the current call's request context, such as the caller's tenant. Register the type with <c>AddContext</c>. Services,
/// filters and their dependencies, including singletons, can take this interface in their constructors.
/// </summary>
/// <remarks>The context belongs to the current call. Background work that outlives the call has no context after the call has ended.</remarks>
/// <typeparam name="T">The type of the value.</typeparam>
public interface IMeshContext<T>
    where T : class
{
    /// <summary>The value.</summary>
    /// <exception cref="MeshException">
    /// The call has no such value. If you do not catch the exception, the call is refused with <see cref="Reason.Unauthenticated"/>.
    /// </exception>
    T Value { get; }

    /// <summary>Gets the value. Returns false if the call has no such value.</summary>
    /// <param name="value">The value, or null.</param>
    bool TryGetValue([NotNullWhen(true)] out T? value);
}
