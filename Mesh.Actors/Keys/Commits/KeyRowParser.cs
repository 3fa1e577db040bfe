using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Keys;

/// <summary>Parses the stored row of a key, and reports state that does not match its type. Thread-safe.</summary>
internal sealed class KeyRowParser(KeySettings settings, ServiceVersions versions, NodeContext node)
{
    /// <exception cref="IncompatibleStateException">The stored reminders cannot be read.</exception>
    public LoadedState<T> Parse<T>(DurableKey key, ClaimedKey claimed, in StoreCheck check)
        where T : class, new()
    {
        var service = key.Service;
        var loaded = LoadedState<T>.Parse(key, claimed, check, () => versions.HasNewerVersion(service), settings.Json);
        if (loaded.State.ReadError is { } error)
        {
            node.ThrottledLog.Of($"{service} misfit").StateUnreadable(service, error);
        }

        return loaded;
    }
}
