using System.Collections.Immutable;
using System.Globalization;
using Mesh.Inspection;

namespace Mesh.Pbm;

/// <summary>A session with a node, and the palettes downloaded from it.</summary>
internal sealed record NodeConnection(NodeSession Session, ImmutableArray<PaletteDescription> Palettes)
    : IAsyncDisposable
{
    /// <summary>Connects and downloads the palettes.</summary>
    /// <param name="address">The node's pbm host.</param>
    /// <param name="limit">Time limit for both together.</param>
    /// <param name="clock">The clock for that limit.</param>
    /// <param name="interrupted">Cancelled when the user interrupts.</param>
    /// <param name="palette">The only palette that is needed; null for all.</param>
    /// <exception cref="PbmException">No session was established.</exception>
    public static async Task<NodeConnection> OpenAsync(
        NodeAddress address, TimeSpan limit, TimeProvider clock, CancellationToken interrupted, string? palette = null)
    {
        using var late = new CancellationTokenSource(limit, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, interrupted);
        try
        {
            return await DownloadAsync(address, palette, either.Token);
        }
        catch (OperationCanceledException) when (!interrupted.IsCancellationRequested)
        {
            throw new PbmException(ExitCode.CannotConnect, string.Create(
                CultureInfo.InvariantCulture,
                $"Cannot connect to {address}: no node answered within {limit.TotalSeconds} s. Check the address and the pbm port."));
        }
    }

    public ValueTask DisposeAsync() => Session.DisposeAsync();

    private static async Task<NodeConnection> DownloadAsync(NodeAddress address, string? palette, CancellationToken cancellation)
    {
        var session = await NodeSession.OpenAsync(address, ClientName.Value, cancellation);
        try
        {
            return new(session, await session.DownloadAsync(palette, cancellation));
        }
        catch
        {
            await session.DisposeAsync();
            throw;
        }
    }
}
