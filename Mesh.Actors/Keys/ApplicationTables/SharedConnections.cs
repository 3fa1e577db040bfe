using System.Collections.Concurrent;

namespace Mesh.Keys;

/// <summary>Records which services can read their collections on the connection of their transaction. Thread-safe.</summary>
internal sealed class SharedConnections
{
    private readonly ConcurrentDictionary<string, bool> _excluded = new();

    public bool IsAllowed(string service) => !_excluded.ContainsKey(service);

    /// <summary>
    /// Excludes a service whose method has started a statement during a read of a collection. A connection runs one statement at a time.
    /// </summary>
    public void Exclude(string service) => _excluded[service] = true;
}
