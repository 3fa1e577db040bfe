using System.Net.Sockets;
using System.Security.Authentication;
using Mesh.Faults.Records;

namespace Mesh.Faults.Attacks;

/// <summary>Clients that repeat an action at the same time, with a limit on how many start per second in all.</summary>
/// <param name="clients">How many run at the same time.</param>
/// <param name="perSecond">Starts per second, over all clients.</param>
/// <param name="act">What a client does, from its connection to its end. It ends when the node closes the connection.</param>
internal sealed class ClientGroup(int clients, int perSecond, Func<CancellationToken, Task> act)
{
    private readonly Lock _gate = new();
    private readonly long _pace = TimeSpan.FromSeconds(1.0 / perSecond).Nanoseconds();
    private long _next;
    private int _begun;

    /// <summary>How often a client has started.</summary>
    internal int Started => Volatile.Read(ref _begun);

    /// <summary>Runs until the token is cancelled.</summary>
    internal Task RunAsync(CancellationToken stop) => Task.WhenAll(Enumerable.Range(0, clients).Select(_ => KeepAsync(stop)));

    private async Task KeepAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await TurnAsync(stop).ConfigureAwait(false);
                Interlocked.Increment(ref _begun);
                await act(stop).ConfigureAwait(false);
            }
            catch (Exception end) when (
                end is IOException or SocketException or AuthenticationException or OperationCanceledException)
            {
                // the node closed the connection, or the attack is over
            }
        }
    }

    private Task TurnAsync(CancellationToken stop)
    {
        long wait;
        lock (_gate)
        {
            var due = Math.Max(_next, Monotonic.Now);
            _next = due + _pace;
            wait = due - Monotonic.Now;
        }

        return wait > 0 ? Task.Delay(Monotonic.Duration(wait), stop) : Task.CompletedTask;
    }
}
