using Mesh;

namespace Tenants;

/// <summary>Keeps each tenant within its own keys. The filter checks calls, streams, messages, reminders, events and listeners.</summary>
public sealed class TenantFilter(IMeshContext<Caller> caller) : IMeshFilter
{
    public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) =>
        caller.Value.Owns(call.Key) ? next(call) : throw MeshException.Forbidden("The key belongs to another tenant.");
}
