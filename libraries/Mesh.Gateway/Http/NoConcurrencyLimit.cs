namespace Mesh.Gateway.Http;

/// <summary>Exempts a route from its caller's concurrency limit: its requests last for as long as their client reads them.</summary>
internal sealed class NoConcurrencyLimit
{
    internal static NoConcurrencyLimit Instance { get; } = new();
}
