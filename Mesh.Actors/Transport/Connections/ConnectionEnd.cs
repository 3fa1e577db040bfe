using Microsoft.AspNetCore.Connections;

namespace Mesh.Transport;

/// <summary>Frees a connection without losing what was written to it last.</summary>
internal static class ConnectionEnd
{
    /// <summary>How long a peer may take to receive the last bytes.</summary>
    public static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Closes and frees the connection once its peer has received everything. A write completes before that, when its bytes are in a
    /// buffer of this process; to abort the connection then would discard them.
    /// </summary>
    /// <param name="connection">The connection; nothing reads it any more. It may have been freed before.</param>
    /// <param name="written">Completes with the last write; never fails.</param>
    /// <param name="clock">Measures <see cref="FlushTimeout"/>.</param>
    public static async Task FlushAndFreeAsync(this ConnectionContext connection, Task written, TimeProvider clock)
    {
        var freed = FreeAsync(connection, written);
        using var timeout = new CancellationTokenSource();
        if (await Task.WhenAny(freed, Task.Delay(FlushTimeout, clock, timeout.Token)).ConfigureAwait(false) != freed)
        {
            connection.Abort();
        }

        await timeout.CancelAsync().ConfigureAwait(false);
        await freed.ConfigureAwait(false);
    }

    private static async Task FreeAsync(ConnectionContext connection, Task written)
    {
        await written.ConfigureAwait(false);
        await connection.DisposeAsync().ConfigureAwait(false);
    }
}
