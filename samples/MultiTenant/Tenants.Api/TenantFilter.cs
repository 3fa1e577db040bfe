using Mesh;

namespace Tenants;

/// <summary>Keeps each tenant within its own keys. The filter checks calls, streams, messages, reminders, events and listeners.</summary>
/// <remarks>For a query, the key is the key prefix. If the tenant owns the prefix, it owns every key that the query can find.</remarks>
public sealed class TenantFilter(IMeshContext<Caller> caller) : IMeshFilter
{
    public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) =>
        caller.Value.Owns(call.Key) ? next(call) : throw MeshException.Forbidden("The key belongs to another tenant.");
}
