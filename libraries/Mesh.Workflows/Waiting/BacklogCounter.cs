using Mesh.Primitives;

namespace Mesh.Workflows;

/// <summary>Counts the waiting instances of one workflow in the whole cluster. Thread-safe.</summary>
internal sealed class BacklogCounter(EngineHost host, TimeProvider clock)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private WorkflowBacklog? _last;
    private TimeSpan _nextCountAt = TimeSpan.MinValue;

    /// <summary>The ticket of the step that had waited longest for a limit at the last count; null if no step waited.</summary>
    public SlotTicket? OldestTicket { get; private set; }

    /// <summary>
    /// Returns the last count without waiting, and starts the next count if that is due. Returns null before the first count, and while
    /// the store does not answer.
    /// </summary>
    public WorkflowBacklog? GetRecent()
    {
        lock (_lock)
        {
            if (clock.Monotonic() >= _nextCountAt)
            {
                _nextCountAt = TimeSpan.MaxValue;
                host.Calls.Run(RefreshAsync);
            }

            return _last;
        }
    }

    /// <summary>Counts everything except <see cref="WorkflowBacklog.Running"/>.</summary>
    /// <exception cref="MeshException">The store is unavailable.</exception>
    public async Task<WorkflowBacklog> CountAsync(CancellationToken cancellationToken)
    {
        var index = host.Index;
        var first = await index.FindFirstAsync(WaitPlace.Worker, after: null, cancellationToken).ConfigureAwait(false);
        var limited = await index.ListOldestOfLimitsAsync(cancellationToken).ConfigureAwait(false);
        OldestTicket = limited.MinBy(step => step.StartedAt)?.Slot;
        var scheduled = await index.CountAsync(WaitPlace.Scheduled, cancellationToken).ConfigureAwait(false);
        return new(
            await MeasureAsync(WaitPlace.Worker, WaitPlace.FindQueuedAt(first ?? Instance.None)).ConfigureAwait(false),
            await MeasureAsync(WaitPlace.AnyLimit, limited.Min(step => (DateTimeOffset?)step.StartedAt)).ConfigureAwait(false),
            scheduled,
            Running: null);

        async Task<WorkflowQueue> MeasureAsync(string queue, DateTimeOffset? oldest) => clock.GetUtcNow() - oldest is { } age
            ? new(await index.CountAsync(queue, cancellationToken).ConfigureAwait(false), age > TimeSpan.Zero ? age : TimeSpan.Zero)
            : default;
    }

    private async Task RefreshAsync()
    {
        var counting = CountAsync(CancellationToken.None);
        await ((Task)counting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // the store's health reports an outage
        var backlog = counting.IsCompletedSuccessfully ? await counting.ConfigureAwait(false) : null;
        lock (_lock)
        {
            (_last, _nextCountAt) = (backlog, clock.Monotonic() + Interval);
        }
    }
}
