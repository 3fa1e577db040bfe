using System.Runtime.CompilerServices;
using Mesh.Inspection;
using Mesh.Storage;

namespace Mesh.Administration;

/// <summary>The parked messages that one run of a command changes.</summary>
/// <remarks>
/// The messages are changed in ascending order of their numbers, up to the highest number that the first search has found. So each mailbox
/// gets its messages back in order, and a message that is parked again meanwhile is not changed twice.
/// </remarks>
internal sealed class ParkedSelection(IParkedMessages parked, ParkedSearch search, TimeProvider clock)
{
    private readonly CommandProgress _progress = new(clock);

    /// <summary>The lowest numbers that the last search has found.</summary>
    private readonly List<long> _numbers = [];

    private long _lastChanged;
    private long? _highest;
    private bool _hasMore;

    /// <summary>The number of messages in one transaction.</summary>
    public int PageSize { get; init; } = BulkChange.MessagesPerTransaction;

    /// <summary>How many numbers one search keeps. It bounds the memory, and further messages need another search.</summary>
    public int Capacity { get; init; } = 1_000_000;

    /// <summary>Limits the rate of the changes; null for no limit.</summary>
    public CommandPacer? Pacer { get; init; }

    /// <summary>Deletes a page instead of the store's own method; null for that method.</summary>
    public Func<long[], Task<int>>? Drop { get; init; }

    /// <summary>The number of messages that the first search has found.</summary>
    public long Count { get; private set; }

    /// <summary>The number of messages that were changed so far.</summary>
    public long Changed => Bulk.Changed;

    private BulkChange Bulk => field ??= new(Pacer);

    /// <summary>Finds the messages that are left, and returns progress lines.</summary>
    public async IAsyncEnumerable<Output> FindAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (count, highest) = (0L, 0L);
        _numbers.Clear();
        await foreach (var number in search.FindAsync(parked, limit: null, cancellationToken))
        {
            if (count >= PageSize && _progress.IsDue)
            {
                yield return _progress.Report($"Searching: {count:N0} found so far.");
            }

            if (number <= _lastChanged || number > _highest)
            {
                continue;
            }

            count++;
            highest = Math.Max(highest, number);
            _numbers.Add(number);
            if (_numbers.Count == 2 * Capacity)
            {
                KeepLowest();
            }
        }

        KeepLowest();
        _hasMore = count > _numbers.Count;
        if (_highest is null)
        {
            (Count, _highest) = (count, highest);
        }
    }

    /// <summary>Retries the messages after <see cref="FindAsync"/>, and returns progress lines.</summary>
    public IAsyncEnumerable<Output> RetryAsync(CancellationToken cancellationToken) =>
        ChangeAsync("Retried", parked.RetryAsync, cancellationToken);

    /// <summary>Deletes the messages after <see cref="FindAsync"/>, and returns progress lines.</summary>
    public IAsyncEnumerable<Output> DropAsync(CancellationToken cancellationToken) =>
        ChangeAsync("Deleted", Drop ?? parked.DropAsync, cancellationToken);

    private async IAsyncEnumerable<Output> ChangeAsync(
        string verb, Func<long[], Task<int>> change, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (true)
        {
            var pages = _numbers.Chunk(Bulk.GetBatchSize(PageSize)).ToAsyncEnumerable();
            await foreach (var page in Bulk.RunAsync(pages, async page => [new(page.Length, await change(page))], cancellationToken))
            {
                _lastChanged = page[^1];
                if (_progress.IsDue && _lastChanged < _highest)
                {
                    yield return _progress.Report($"{verb} {Changed:N0} of {Count:N0} messages.");
                }
            }

            if (!_hasMore)
            {
                yield break;
            }

            await foreach (var line in FindAsync(cancellationToken))
            {
                yield return line;
            }
        }
    }

    private void KeepLowest()
    {
        _numbers.Sort();
        if (_numbers.Count > Capacity)
        {
            _numbers.RemoveRange(Capacity, _numbers.Count - Capacity);
        }
    }
}
