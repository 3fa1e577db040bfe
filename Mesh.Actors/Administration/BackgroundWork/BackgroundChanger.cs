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
    BackgroundReader reader, MessageWork messages, ReminderWork reminders, NodeContext node, Func<IInstanceWork?> findInstances)
{
    /// <summary>Bounds the memory of a run. Further items need another run, except for the parked messages of <c>pbm state</c>.</summary>
    public const int MaxSelected = 250_000;

    /// <summary>The number of items that one selection holds. Tests lower it.</summary>
    public int Capacity { get; init; } = MaxSelected;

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
        var (result, bulk, read) = (new BackgroundActionResult(), new BulkChange(pacer), 0);
        WorkPosition? last = null;
        try
        {
            // A parked message keeps its position if it fails again, so the next selection can continue where a full one has ended.
            do
            {
                var (selected, earlier) = (new Dictionary<(string, string), BackgroundItem>(), result.Matched);
                result = result with { HasMore = false };
                var entries = reader.ScanAsync(
                    filter with { IsExhaustive = true }, last, BackgroundReader.ScanPageSize, warnings: [], cancellationToken);
                await foreach (var (item, position) in entries.ConfigureAwait(false))
                {
                    if (item?.State == filter.State && item.Actions.Contains(action))
                    {
                        if (filter.Keeps(item))
                        {
                            result = result with { Kept = result.Kept + 1 };
                        }
                        else if (selected.Count == Capacity)
                        {
                            result = result with { HasMore = true };
                            break;
                        }
                        else
                        {
                            selected[(item.Service, item.Id)] = item with { Arguments = null, Error = null };
                        }
                    }

                    last = position;
                    if (++read % BackgroundReader.ScanPageSize == 0)
                    {
                        yield return result with { Matched = earlier + selected.Count };
                    }
                }

                yield return result = result with { Matched = earlier + selected.Count };
                var batches = CreateBatches(onlyCounts ? [] : [.. selected.Values], bulk).ToAsyncEnumerable();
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
            while (result.HasMore && filter is { IsOnlyNumbered: true, State: BackgroundState.Failed });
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

    /// <summary>Each batch has only rows, only entries among keys' reminders, or only instances.</summary>
    private static IEnumerable<BackgroundItem[]> CreateBatches(IReadOnlyCollection<BackgroundItem> items, BulkChange bulk)
    {
        var mail = items.Where(item => item.Number > 0).OrderBy(item => item.Number);
        var timed = items.Where(item => item is { ReminderName: not null, Number: 0 })
            .OrderBy(item => item.Key, StringComparer.Ordinal);
        var instances = items.Where(item => item.Kind == BackgroundItemKind.Workflow);
        var calls = bulk.GetBatchSize(BulkChange.CallsPerBatch);
        return mail.Chunk(bulk.GetBatchSize(BulkChange.MessagesPerTransaction)).Concat(timed.Chunk(calls)).Concat(instances.Chunk(calls));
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
                if (items[0].ReminderName is not null)
                {
                    return new(items.Length, await reminders.ChangeAsync(action, items, cancellationToken).ConfigureAwait(false));
                }

                var isChanged = await findInstances()!.TryChangeAsync(action, items[0], cancellationToken).ConfigureAwait(false);
                return new(items.Length, isChanged ? 1 : 0);
            }
            catch (MeshException exception)
            {
                return new(items.Length, Changed: 0, exception);
            }
        }
    }
}
