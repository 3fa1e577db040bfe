using System.Runtime.CompilerServices;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Applies an action to all work that matches a filter. Thread-safe.</summary>
/// <remarks>
/// A run first selects the items, and then changes them. So it ends even if items fail again, or new items keep arriving. Messages are
/// changed in the order of their numbers, so each mailbox gets its messages back in order.
/// </remarks>
internal sealed class BackgroundChanger(
    BackgroundReader reader, MessageWork messages, ReminderWork reminders, NodeContext node, Func<IJobWork?> findJobs)
{
    /// <summary>Bounds the memory of a run. Further items need another run.</summary>
    public const int MaxSelected = 250_000;

    public static BackgroundState[] GetStates(BackgroundAction action) => action switch
    {
        BackgroundAction.RunNow => [BackgroundState.Scheduled, BackgroundState.Retrying],
        BackgroundAction.Retry => [BackgroundState.Failed],
        BackgroundAction.Delete => [BackgroundState.Scheduled, BackgroundState.Queued, BackgroundState.Retrying, BackgroundState.Failed],
        _ => throw new ArgumentOutOfRangeException(nameof(action)),
    };

    /// <summary>Returns the result so far, again and again. The last element is the final result.</summary>
    /// <param name="action">The change.</param>
    /// <param name="filter">Selects the items.</param>
    /// <param name="pacer">Limits the rate; null for no limit.</param>
    /// <param name="onlyCounts">Whether to stop after the selection.</param>
    /// <param name="cancellationToken">Stops the run. Earlier changes stay.</param>
    /// <exception cref="MeshException">The filter is invalid, or the store is unavailable.</exception>
    public async IAsyncEnumerable<BackgroundActionResult> RunAsync(
        BackgroundAction action, BackgroundFilter filter, CommandPacer? pacer, bool onlyCounts,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ThrowIfNotApplicable(action, filter);
        var (selected, read) = (new Dictionary<(string, string), BackgroundItem>(), 0);
        var result = new BackgroundActionResult();
        var entries = reader.ScanAsync(
            filter with { IsExhaustive = true }, after: null, BackgroundReader.ScanPageSize, warnings: [], cancellationToken);
        await foreach (var (item, _) in entries.ConfigureAwait(false))
        {
            if (item?.State == filter.State && item.Actions.Contains(action))
            {
                if (filter.Keeps(item))
                {
                    result = result with { Kept = result.Kept + 1 };
                }
                else if (selected.Count == MaxSelected)
                {
                    result = result with { HasMore = true };
                    break;
                }
                else
                {
                    selected[(item.Service, item.Id)] = item with { Arguments = null, Error = null };
                }
            }

            if (++read % BackgroundReader.ScanPageSize == 0)
            {
                yield return result with { Matched = selected.Count };
            }
        }

        yield return result = result with { Matched = selected.Count };
        if (onlyCounts)
        {
            yield break;
        }

        var bulk = new BulkChange(pacer);
        var batches = CreateBatches(selected.Values, bulk).ToAsyncEnumerable();
        try
        {
            var run = bulk.RunAsync(batches, batch => ChangeAsync(action, batch, cancellationToken), cancellationToken);
            await foreach (var _ in run.ConfigureAwait(false))
            {
                yield return result = result with
                {
                    Changed = bulk.Changed,
                    Skipped = bulk.Skipped,
                    Failed = bulk.Failed,
                    Errors = [.. bulk.Errors],
                    HasMore = result.HasMore || bulk.HasStoppedEarly,
                };
            }
        }
        finally
        {
            if (result.Changed > 0)
            {
                node.Log.BackgroundWorkChanged(EnumNames.Of(action), result.Changed, EnumNames.Of(filter.State), filter.Name);
            }
        }
    }

    private static void ThrowIfNotApplicable(BackgroundAction action, BackgroundFilter filter)
    {
        var states = GetStates(action);
        if (!states.Contains(filter.State))
        {
            throw WorkErrors.CreateInvalid(
                $"The action {EnumNames.Of(action)} does not apply to {EnumNames.Of(filter.State)} work. "
                + $"The state must be one of these: {string.Join(", ", states.Select(EnumNames.Of))}.");
        }
    }

    /// <summary>Each batch has items of one kind. A scheduled job with a row is changed like a message.</summary>
    private static IEnumerable<BackgroundItem[]> CreateBatches(IReadOnlyCollection<BackgroundItem> items, BulkChange bulk)
    {
        var mail = items.Where(item => item.Number > 0).OrderBy(item => item.Number);
        var timed = items.Where(item => item is { Kind: BackgroundItemKind.Reminder, Number: 0 })
            .OrderBy(item => item.Key, StringComparer.Ordinal);
        var jobs = items.Where(item => item.Kind == BackgroundItemKind.Job);
        var calls = bulk.GetBatchSize(BulkChange.CallsPerBatch);
        return mail.Chunk(bulk.GetBatchSize(BulkChange.MessagesPerTransaction)).Concat(timed.Chunk(calls)).Concat(jobs.Chunk(calls));
    }

    private async Task<BulkResult[]> ChangeAsync(BackgroundAction action, BackgroundItem[] batch, CancellationToken cancellationToken)
    {
        if (batch[0].Number > 0)
        {
            return [new(batch.Length, await messages.ChangeAsync(action, batch, cancellationToken).ConfigureAwait(false))];
        }

        return await Task.WhenAll(batch.GroupBy(item => (item.Service, item.Key)).Select(key => ChangeKeyAsync([.. key])))
            .ConfigureAwait(false);

        async Task<BulkResult> ChangeKeyAsync(BackgroundItem[] items)
        {
            try
            {
                if (items[0].Kind == BackgroundItemKind.Reminder)
                {
                    return new(items.Length, await reminders.ChangeAsync(action, items, cancellationToken).ConfigureAwait(false));
                }

                var isChanged = await findJobs()!.TryChangeAsync(action, items[0], cancellationToken).ConfigureAwait(false);
                return new(items.Length, isChanged ? 1 : 0);
            }
            catch (MeshException exception)
            {
                return new(items.Length, Changed: 0, exception);
            }
        }
    }
}
