using System.Collections.Concurrent;
using Mesh.Faults.Processes;

namespace Mesh.Faults.Scenarios;

/// <summary>
/// Restarts nodes that have ended, as systemd or a container engine would. It restarts one at a time, because here they share two
/// cores.
/// </summary>
internal sealed class Supervisor : IAsyncDisposable
{
    private static readonly TimeSpan Between = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentQueue<string> _ended = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _watching;

    internal Supervisor(IReadOnlyCollection<FaultyNode> nodes, Func<FaultyNode, bool> isHeld) => _watching = WatchAsync(nodes, isHeld);

    /// <summary>The names of the nodes that ended, once for each time.</summary>
    internal IReadOnlyCollection<string> Ended => _ended;

    /// <summary>The pause after a restart, before the next node is restarted.</summary>
    internal TimeSpan BetweenStarts { get; set; } = TimeSpan.FromSeconds(4);

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _watching.ConfigureAwait(false);
        _stopping.Dispose();
    }

    private async Task WatchAsync(IReadOnlyCollection<FaultyNode> nodes, Func<FaultyNode, bool> isHeld)
    {
        using var timer = new PeriodicTimer(Between);
        try
        {
            while (await timer.WaitForNextTickAsync(_stopping.Token).ConfigureAwait(false))
            {
                if (nodes.FirstOrDefault(node => !node.IsRunning && !isHeld(node)) is { } node)
                {
                    _ended.Enqueue(node.Name);
                    await node.StartAsync().ConfigureAwait(false);
                    await Task.Delay(BetweenStarts, _stopping.Token).ConfigureAwait(false);
                }
            }
        }
        catch (OperationCanceledException)
        {
            // the scenario is over
        }
    }
}
