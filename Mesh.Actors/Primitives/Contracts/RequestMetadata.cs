namespace Mesh.Contracts;

/// <summary>What travels with a request besides its payload. Most requests have no metadata, and carry null. Immutable.</summary>
/// <param name="Chain">The calls of keyed actors that wait for the request; null for none.</param>
/// <param name="Context">The request context; null for none.</param>
/// <param name="IsExternal">Whether the request comes from an HTTP caller.</param>
internal record RequestMetadata(CallChain? Chain, RequestContext? Context, bool IsExternal)
{
    private static readonly RequestMetadata OnlyExternal = new(Chain: null, Context: null, IsExternal: true);

    /// <summary>Whether the request was sent in a <see cref="BackgroundFlow"/>.</summary>
    public bool IsBackground { get; init; }

    /// <inheritdoc cref="RequestOptions.NeedsAccessRule"/>
    public bool NeedsAccessRule { get; init; }

    /// <summary>Returns null if there is nothing to carry.</summary>
    public static RequestMetadata? Create(
        CallChain? chain = null, RequestContext? context = null, bool isExternal = false, bool isBackground = false, bool needsAccessRule = false)
    {
        if (chain is not null || context is not null || isBackground || needsAccessRule)
        {
            return new(chain, context, isExternal) { IsBackground = isBackground, NeedsAccessRule = needsAccessRule };
        }

        return isExternal ? OnlyExternal : null;
    }
}

/// <summary>The metadata of work that can have a due time, such as a reminder or a tick. It never leaves the node that runs the call.</summary>
/// <param name="Context">The context of the request that set the reminder or started the timer; null for none.</param>
/// <param name="DueTime">The time for which the call was due; null for none.</param>
internal record ScheduledMetadata(RequestContext? Context, DateTimeOffset? DueTime)
    : RequestMetadata(Chain: null, Context, IsExternal: false);
