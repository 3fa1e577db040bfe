namespace Mesh.Benchmarks.Contenders.Typed;

/// <summary>A small request context.</summary>
internal sealed record Caller(string Tenant, string User)
{
    private static readonly string[] Tenants = [.. Enumerable.Range(0, 100).Select(number => $"tenant-{number}")];

    /// <summary>Returns a new value, as a gateway creates one for each request.</summary>
    public static Caller Create(string key) => new(Tenants[(uint)key.GetHashCode(StringComparison.Ordinal) % Tenants.Length], "anna");
}

/// <summary>Reads the context and checks it, as a filter that isolates tenants does.</summary>
internal sealed class TenantFilter(IMeshContext<Caller> caller) : IMeshFilter
{
    public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) =>
        caller.Value.Tenant.StartsWith("tenant-", StringComparison.Ordinal) ? next(call) : throw MeshException.Forbidden("Unknown tenant.");
}
