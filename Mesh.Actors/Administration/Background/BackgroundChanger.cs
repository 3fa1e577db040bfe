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

    private const int MessagesPerTransaction = 500;

    /// <summary>The number of concurrent calls to keys. It lets the store group the commits, and leaves room for other calls.</summary>
    private const int CallsPerBatch = 32;

    private const int MaxErrors = 10;

    /// <summary>A run stops after this many calls in a row have failed without a refusal, which indicates an outage.</summary>
    private const int MaxUnansweredInARow = 100;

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

        var unanswered = 0;
        try
        {
            foreach (var batch in CreateBatches(selected.Values, pacer?.BatchSize ?? int.MaxValue))
            {
                cancellationToken.ThrowIfCancellationRequested();
                await (pacer?.WaitAsync(batch.Length, cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
                var (changed, errors) = await ChangeAsync(action, batch, cancellationToken).ConfigureAwait(false);
                unanswered = errors.Count(error => error.Outcome != Outcome.Refused) == batch.Length ? unanswered + batch.Length : 0;
                yield return result = result with
                {
                    Changed = result.Changed + changed,
                    Skipped = result.Skipped + batch.Length - changed - errors.Length,
                    Failed = result.Failed + errors.Length,
                    Errors = [.. result.Errors.Concat(errors.Select(error => error.Message)).Distinct().Take(MaxErrors)],
                    HasMore = result.HasMore || unanswered >= MaxUnansweredInARow,
                };
                if (unanswered >= MaxUnansweredInARow)
                {
                    break;
                }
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

    /// <summary>Each batch has items of one kind.</summary>
    private static IEnumerable<BackgroundItem[]> CreateBatches(IReadOnlyCollection<BackgroundItem> items, int maxSize)
    {
        var mail = items.Where(item => item.Kind == BackgroundItemKind.Message).OrderBy(item => item.Number);
        var timed = items.Where(item => item.Kind == BackgroundItemKind.Reminder).OrderBy(item => item.Key, StringComparer.Ordinal);
        var jobs = items.Where(item => item.Kind == BackgroundItemKind.Job);
        var calls = Math.Min(CallsPerBatch, maxSize);
        return mail.Chunk(Math.Min(MessagesPerTransaction, maxSize)).Concat(timed.Chunk(calls)).Concat(jobs.Chunk(calls));
    }

    /// <summary>Returns the number of changed items, and an error for each item that has failed.</summary>
    private async Task<(int Changed, MeshException[] Errors)> ChangeAsync(
        BackgroundAction action, BackgroundItem[] batch, CancellationToken cancellationToken)
    {
        if (batch[0].Kind == BackgroundItemKind.Message)
        {
            return (await messages.ChangeAsync(action, batch, cancellationToken).ConfigureAwait(false), []);
        }

        var results = await Task.WhenAll(batch.GroupBy(item => (item.Service, item.Key)).Select(key => ChangeKeyAsync([.. key])))
            .ConfigureAwait(false);
        return (results.Sum(result => result.Changed), [.. results.SelectMany(result => result.Errors)]);

        async Task<(int Changed, MeshException[] Errors)> ChangeKeyAsync(BackgroundItem[] items)
        {
            try
            {
                if (items[0].Kind == BackgroundItemKind.Reminder)
                {
                    return (await reminders.ChangeAsync(action, items, cancellationToken).ConfigureAwait(false), []);
                }

                return (await findJobs()!.TryChangeAsync(action, items[0], cancellationToken).ConfigureAwait(false) ? 1 : 0, []);
            }
            catch (MeshException exception)
            {
                return (0, [.. items.Select(_ => exception)]);
            }
        }
    }
}
