namespace Mesh.Contracts;

/// <summary>What travels with a request besides its payload. Most requests have no metadata, and carry null. Immutable.</summary>
/// <param name="Chain">The calls of keyed actors that wait for the request; null for none.</param>
/// <param name="Context">The request context; null for none.</param>
/// <param name="IsExternal">Whether the request comes from an HTTP caller, or from a node that is too old to say.</param>
internal sealed record RequestMetadata(CallChain? Chain, RequestContext? Context, bool IsExternal)
{
    private static readonly RequestMetadata OnlyExternal = new(Chain: null, Context: null, IsExternal: true);

    /// <summary>Returns null if there is nothing to carry.</summary>
    public static RequestMetadata? Create(CallChain? chain = null, RequestContext? context = null, bool isExternal = false)
    {
        if (chain is not null || context is not null)
        {
            return new(chain, context, isExternal);
        }

        return isExternal ? OnlyExternal : null;
    }
}
