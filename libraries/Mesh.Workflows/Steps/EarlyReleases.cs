namespace Mesh.Workflows;

/// <summary>
/// Releases the slots of ended attempts while their results are being stored, so that a busy limit hands them on sooner. Thread-safe.
/// </summary>
/// <remarks>The commit of a result still sends its own release, so a call that fails is not repeated.</remarks>
internal sealed class EarlyReleases(BackgroundCalls calls)
{
    /// <summary>With shorter attempts, the limit's key is the bottleneck, and further calls would slow that key down.</summary>
    public static readonly TimeSpan MinDuration = TimeSpan.FromMilliseconds(50);

    private const int MaxBatch = 256;

    private readonly Dictionary<string, List<SlotTicket>> _pending = []; // has each limit with a call in flight; also the lock

    public void Add(SlotTicket ticket)
    {
        lock (_pending)
        {
            if (_pending.TryAdd(ticket.Limit, [ticket]))
            {
                calls.Run(() => SendAllAsync(ticket.Limit));
            }
            else if (_pending[ticket.Limit] is { Count: < MaxBatch } tickets)
            {
                tickets.Add(ticket);
            }
        }
    }

    private async Task SendAllAsync(string limit)
    {
        while (TakeBatch(limit) is { Count: > 0 } tickets)
        {
            await calls.TryCallAsync(LimitCalls.Service, limit, new("$handOver", RawJson.ToArguments("tickets", tickets)))
                .ConfigureAwait(false);
        }
    }

    private List<SlotTicket> TakeBatch(string limit)
    {
        lock (_pending)
        {
            _pending.Remove(limit, out var tickets);
            if (tickets!.Count > 0)
            {
                _pending[limit] = [];
            }

            return tickets;
        }
    }
}
