using System.Runtime.CompilerServices;
using Mesh.Capabilities;
using Mesh.Configuration;
using Mesh.Storage;
using Mesh.Storage.Queries;

namespace Mesh.Administration;

/// <summary>Counts, lists and changes stored messages. Running messages count as queued here. Thread-safe.</summary>
internal sealed class MessageWork(WorkStore store, IMeshState state, PauseControl pauses, RunningWorkReader running)
{
    private delegate Task<IReadOnlyList<MessagePlace>> FindPage(MessagePages pages, MessagePlace? after);

    public async Task CountAsync(string service, WorkCounts counts)
    {
        var now = store.Now;
        var messages = await store.RunAsync(tables => tables.CountAsync(service, now, WorkCounts.Max)).ConfigureAwait(false);
        counts.Add(BackgroundState.Queued, messages.Ready);
        counts.Add(BackgroundState.Queued, messages.Due);
        counts.Add(BackgroundState.Retrying, messages.Postponed);
        counts.Add(BackgroundState.Failed, messages.Parked);
        counts.AddWait(now - MessageIds.GetAge(messages.OldestId, now));
    }

    public IEnumerable<WorkRange> GetRanges(BackgroundFilter filter)
    {
        var now = store.Now;
        FindPage[] ranges = (filter.Ids, filter.State) switch
        {
            ({ } ids, _) => [(_, after) => Task.FromResult(SelectNumbers(ids, after))],
            (_, BackgroundState.Failed) => [(pages, after) => pages.ListParkedAsync(filter.Keys, after)],
            (_, BackgroundState.Retrying) => [(pages, after) => pages.ListPostponedAsync(filter.Key, now, now.AddYears(100), after)],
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
        var service = messages[0].Service;
        var change = (action, messages[0].State) switch
        {
            (BackgroundAction.Retry, _) => MessageChange.RetryParked,
            (BackgroundAction.RunNow, _) => MessageChange.RunPostponed,
            (_, BackgroundState.Failed) => MessageChange.DeleteParked,
            (_, BackgroundState.Retrying) => MessageChange.DeletePostponed,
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

        Task<int> ApplyAsync(MessageChange kind, IEnumerable<BackgroundItem> items) =>
            store.RunAsync(tables => tables.ChangeAsync(service, kind, [.. items.Select(item => item.Number)], store.Now));
    }

    private static IReadOnlyList<MessagePlace> SelectNumbers(IEnumerable<string> ids, MessagePlace? after) =>
    [
        .. ids.Select(ParkedArguments.ParseNumber).OfType<long>().Where(number => number > (after?.Number ?? 0)).Distinct().Order()
            .Select(number => new MessagePlace("", number, Due: null)),
    ];

    private static BackgroundItem CreateItem(MessageItem item, DateTimeOffset now)
    {
        var message = new DecodedMessage(item);
        var call = message.DisplayedCall;
        var error = BackgroundError.From(message.Error);
        var own = message.GetState(now) switch
        {
            MessageState.Failed => BackgroundState.Failed,
            MessageState.Retrying => BackgroundState.Retrying,
            _ => BackgroundState.Queued,
        };
        var delayedUntil = own == BackgroundState.Queued && call.Deferral?.Due > now ? call.Deferral?.Due : null;
        return new()
        {
            Id = WorkIds.ForMessage(message.Seq),
            Kind = BackgroundItemKind.Message,
            State = own,
            Service = item.Key.Service,
            Key = item.Key.Key,
            Method = call.Method,
            Arguments = Excerpts.FromValue(call.Arguments),
            FailedAttempts = message.Tried.Failures,
            Since = own == BackgroundState.Queued ? now - MessageIds.GetAge(message.Name.Id, now) : error?.FailedAt,
            CreatedAt = call.DueTime is null ? message.FindQueueTime(now) : null, // a due message has lost the time of its send
            DueAt = own == BackgroundState.Retrying ? message.RetryAt : delayedUntil,
            WaitsFor = own == BackgroundState.Queued ? "its key or a worker" : null,
            Error = error,

            // Workflows, limits and topics depend on Mesh's own messages, so those can be deleted only after they have failed.
            Actions = (own, message.IsSystem) switch
            {
                (BackgroundState.Failed, _) => [BackgroundAction.Retry, BackgroundAction.Delete],
                (BackgroundState.Retrying, false) => [BackgroundAction.RunNow, BackgroundAction.Delete],
                (BackgroundState.Retrying, true) => [BackgroundAction.RunNow],
                (_, false) => [BackgroundAction.Delete],
                _ => [],
            },
            Number = message.Seq,
            RunsLater = delayedUntil is not null,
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
        }
    }

    private async Task<Dictionary<long, BackgroundItem>> ReadItemsAsync(long[] unread)
    {
        var items = new Dictionary<long, BackgroundItem>();
        while (unread.Length > 0 && await store.RunAsync(tables => tables.ReadAsync(unread)).ConfigureAwait(false) is [.., var last] read)
        {
            var now = store.Now;
            foreach (var message in read)
            {
                items[message.Message.Seq] = CreateItem(message, now);
            }

            unread = [.. unread.Where(number => number > last.Message.Seq)]; // large messages need several reads
        }

        return items;
    }
}
