using System.Runtime.CompilerServices;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Storage;
using Mesh.Storage.Queries;

namespace Mesh.Administration;

/// <summary>Counts, lists and changes stored messages and jobs. Running messages without a lease count as queued here. Thread-safe.</summary>
internal sealed class MessageWork(WorkStore store, IMeshState state, PauseControl pauses, RunningWorkReader running, JobRowChanger jobs)
{
    // No retry is due later than this, even by another node's clock. So their list need not read all scheduled rows.
    private static readonly TimeSpan RetryHorizon = RetryLaterRules.MaxDelay + TimeSpan.FromHours(1);

    private delegate Task<IReadOnlyList<MessagePlace>> FindPage(MessagePages pages, MessagePlace? after);

    public async Task CountAsync(string service, IReadOnlySet<string> runningIds, WorkCounts counts)
    {
        var now = store.Now;
        long[] numbers = [.. runningIds.Select(WorkIds.ParseNumber).OfType<long>()];
        var messages = await store.RunAsync(tables => tables.CountAsync(service, now, WorkCounts.Max, numbers)).ConfigureAwait(false);
        counts.Add(BackgroundState.Queued, messages.Queued);
        counts.Add(BackgroundState.Retrying, messages.Retrying);
        counts.Add(BackgroundState.Scheduled, messages.Scheduled);
        counts.Add(BackgroundState.Running, messages.Leased);
        counts.Add(BackgroundState.Failed, messages.Failed);
        counts.AddWait(now - MessageIds.GetAge(messages.OldestId, now));
        counts.AddWait(messages.OldestDelayedDue);
        BackgroundState[] later = [BackgroundState.Scheduled, BackgroundState.Retrying];
        Array.ForEach([.. later.Where(own => messages.CountedUntil <= GetLatestDue(own, now))], counts.MarkCapped);
    }

    public IEnumerable<WorkRange> GetRanges(BackgroundFilter filter)
    {
        var now = store.Now;
        var latest = GetLatestDue(filter.Key is null ? filter.State : BackgroundState.Scheduled, now);
        FindPage[] ranges = (filter.Ids, filter.State) switch
        {
            ({ } ids, _) => [(_, after) => Task.FromResult(SelectNumbers(ids, after))],
            (_, BackgroundState.Failed) => [(pages, after) => pages.ListParkedAsync(filter.Keys, after)],
            (_, BackgroundState.Running) => [(pages, after) => pages.ListLeasedAsync(after)],
            (_, BackgroundState.Scheduled or BackgroundState.Retrying) =>
                [(pages, after) => pages.ListPostponedAsync(filter.Key, now, latest, after)],
            (_, BackgroundState.Queued) =>
            [
                (pages, after) => pages.ListPostponedAsync(filter.Key, KeyWake.Earliest, now, after),
                (pages, after) => pages.ListReadyAsync(filter.Keys, after),
            ],
            _ => [],
        };
        return ranges.Select(find => (WorkRange)((after, size, token) => ReadAsync(filter, find, after, size, token)));
    }

    /// <summary>Returns the number of the failed message behind which a key's other messages wait; null if there is none.</summary>
    public Task<long?> FindBlockerAsync(DurableKey key, CancellationToken cancellationToken) =>
        state.DefinitionOf(key.Service).MessageOrder == MessageOrder.Strict
            ? store.FindBlockerAsync(key, cancellationToken)
            : Task.FromResult<long?>(null);

    /// <summary>Changes messages of one service that were found in one state. Returns how many were still in that state.</summary>
    public async Task<int> ChangeAsync(BackgroundAction action, BackgroundItem[] messages, CancellationToken cancellationToken)
    {
        var (service, found) = (messages[0].Service, messages[0].State);
        var change = (action, found) switch
        {
            (BackgroundAction.Retry, _) => MessageChange.RetryParked,
            (BackgroundAction.RunNow, _) => MessageChange.RunPostponed,
            (_, BackgroundState.Failed) => MessageChange.DeleteParked,
            (_, BackgroundState.Retrying or BackgroundState.Scheduled) => MessageChange.DeletePostponed,
            _ => MessageChange.DeleteQueued,
        };
        var count = await ApplyAsync(change, messages).ConfigureAwait(false);
        if (change != MessageChange.DeleteQueued || count == messages.Length)
        {
            return count;
        }

        // The remaining messages may be taken, also since their selection. They cannot begin during a pause or in a blocked mailbox.
        var idleKeys = await FindIdleKeysAsync(service, [.. messages.Select(item => item.Key)], cancellationToken).ConfigureAwait(false);
        var idle = Array.FindAll(messages, item => idleKeys.Contains(item.Key));
        return idle.Length == 0 ? count : count + await ApplyAsync(MessageChange.DeleteBlocked, idle).ConfigureAwait(false);

        bool IsUnchanged(WorkRow row) => GetState(row, store.Now) == found;

        async Task<int> ApplyAsync(MessageChange kind, BackgroundItem[] items)
        {
            var ending = GetNumbers(items.Where(item => action == BackgroundAction.Delete && item.JobId is not null));
            long[] others = [.. GetNumbers(items).Except(ending)];
            var ended = await store.UseAsync(open => jobs.DiscardAsync(open, ending, IsUnchanged, kind == MessageChange.DeleteBlocked))
                .ConfigureAwait(false);
            return others.Length == 0
                ? ended
                : ended + await store.RunAsync(tables => tables.ChangeAsync(service, kind, others, store.Now)).ConfigureAwait(false);
        }
    }

    private static long[] GetNumbers(IEnumerable<BackgroundItem> items) => [.. items.Select(item => item.Number)];

    private static DateTimeOffset GetLatestDue(BackgroundState own, DateTimeOffset now) =>
        own == BackgroundState.Retrying ? now + RetryHorizon : now.AddYears(100);

    /// <summary>Agrees with the counts of the store. A key takes many rows at once, so only its node knows which of them is running.</summary>
    private static BackgroundState GetState(WorkRow row, DateTimeOffset now) => row.GetState(now) switch
    {
        _ when row.LeaseUntil is not null => BackgroundState.Running,
        WorkState.Scheduled => BackgroundState.Scheduled,
        WorkState.Retrying => BackgroundState.Retrying,
        WorkState.Failed => BackgroundState.Failed,
        _ => BackgroundState.Queued,
    };

    private static IReadOnlyList<MessagePlace> SelectNumbers(IEnumerable<string> ids, MessagePlace? after) =>
    [
        .. ids.Select(WorkIds.ParseNumber).OfType<long>().Where(number => number > (after?.Number ?? 0)).Distinct().Order()
            .Select(number => new MessagePlace("", number, Due: null)),
    ];

    private static BackgroundItem CreateItem(WorkRow message, DateTimeOffset now)
    {
        var call = message.DisplayedCall;
        var error = BackgroundError.From(message.Error);
        var own = GetState(message, now);
        return new()
        {
            Id = WorkIds.ForMessage(message.Seq),
            Kind = message.Kind == WorkKind.Job ? BackgroundItemKind.Job : BackgroundItemKind.Message,
            JobId = message.Kind == WorkKind.Job ? message.Key.Key : null,
            State = own,
            Service = message.Key.Service,
            Key = message.Key.Key,
            Method = call.Method,
            Arguments = Excerpts.FromValue(call.Arguments),
            FailedAttempts = message.Failures,
            Since = own switch { BackgroundState.Queued => message.FindQueueTime(now), BackgroundState.Running => null, _ => error?.FailedAt },
            CreatedAt = message.FindSendTime(now),
            IsDelayed = message.IsDelayed,
            DueAt = own is BackgroundState.Retrying or BackgroundState.Scheduled ? message.Due : null,
            WaitsFor = own == BackgroundState.Queued ? "its key or a worker" : null,
            Error = error,

            // Workflows, limits and topics depend on Mesh's own messages, so those can be deleted only after they have failed.
            // So can a cancellation, without which its job would continue.
            Actions = (own, message.IsSystem && !(message is { State: WorkState.New, Failures: > 0 })) switch
            {
                (BackgroundState.Failed, _) => [BackgroundAction.Retry, BackgroundAction.Delete],
                (BackgroundState.Running, _) => [],
                (BackgroundState.Retrying or BackgroundState.Scheduled, false) => [BackgroundAction.RunNow, BackgroundAction.Delete],
                (BackgroundState.Retrying, true) => [BackgroundAction.RunNow],
                (_, false) => [BackgroundAction.Delete],
                _ => [],
            },
            Number = message.Seq,
        };
    }

    /// <summary>Returns those of the keys that run no message, and cannot begin one.</summary>
    private async Task<HashSet<string>> FindIdleKeysAsync(string service, HashSet<string> keys, CancellationToken cancellationToken)
    {
        if (await pauses.IsMailHeldEverywhereAsync(service, cancellationToken).ConfigureAwait(false))
        {
            var gaps = new List<string>();
            var executing = await running.ListAsync(service, isLimit: false, gaps, cancellationToken).ConfigureAwait(false);
            if (gaps.Count == 0)
            {
                return [.. keys.Except(executing.Select(entry => entry.Item!.Key))];
            }
        }

        var blocked = new HashSet<string>();
        foreach (var key in keys)
        {
            if (await FindBlockerAsync(new(service, key), cancellationToken).ConfigureAwait(false) is not null)
            {
                blocked.Add(key);
            }
        }

        return blocked;
    }

    private async IAsyncEnumerable<WorkEntry> ReadAsync(
        BackgroundFilter filter, FindPage find, WorkPosition? after, int pageSize,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var last = after is null ? null : new MessagePlace(after.Key, after.Number, after.Time);
        while (await store.RunAsync(tables => find(new(tables, filter.Name, pageSize), last)).ConfigureAwait(false) is [.., var end] places)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var items = await ReadItemsAsync([.. places.Select(place => place.Number)]).ConfigureAwait(false);
            foreach (var place in places)
            {
                var item = items.GetValueOrDefault(place.Number);
                yield return new(item?.State == filter.State ? item : null, new(place.Key, place.Number, place.Due));
            }

            last = end;
            pageSize = Math.Max(pageSize, BackgroundReader.ScanPageSize); // most rows were of other states, or the caller would have stopped
        }
    }

    public ValueTask<Dictionary<long, BackgroundItem>> ReadItemsAsync(long[] numbers) =>
        store.ReadRowsAsync(numbers).SelectMany(page => page).ToDictionaryAsync(row => row.Seq, row => CreateItem(row, store.Now));
}
