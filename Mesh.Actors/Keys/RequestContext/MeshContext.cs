using System.Diagnostics.CodeAnalysis;
using Mesh.Contracts;

namespace Mesh.Keys;

/// <summary>Reads a value from the context of the current call.</summary>
internal sealed class MeshContext<T>(ContextType<T> type) : IMeshContext<T>
    where T : class
{
    public T Value => TryGetValue(out var value)
        ? value
        : throw MeshException.Unauthenticated(
            $"The call has no '{type.Name}' in its request context. Authenticate the caller, or set the value with WithContext.");

    public bool TryGetValue([NotNullWhen(true)] out T? value) => (value = type.Read(AmbientContext.Current)) is not null;
}
