using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>A connection that a method holds, and on which Mesh reads the method's collections. Thread-safe.</summary>
internal interface IBorrowedConnection
{
    /// <summary>Runs a read. If the connection cannot be used, the caller must read on one of Mesh's own connections.</summary>
    Task<(bool HasRead, T? Result)> TryReadAsync<T>(Func<IEntryReader, Task<T>> read);
}
