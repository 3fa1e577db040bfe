using Mesh.Telemetry;

namespace Mesh.Keys;

/// <summary>Creates the queries of a stored service. Thread-safe.</summary>
internal sealed class ServiceQueriesFactory(
    NodeContext node,
    KeySettings settings,
    StoreConnection connection,
    IStateAuthority authority,
    ActiveIndexes activeIndexes)
{
    public ServiceQueries Create(string service, Type state) =>
        new(service, StateIndexes.Get(state, settings.Json), node, settings, connection, authority, activeIndexes);
}
