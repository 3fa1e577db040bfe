using System.Runtime.CompilerServices;
using System.Text.Json;
using Mesh.Background;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Administration;

/// <summary>Counts, lists and changes reminders. Running reminders count as queued here. Thread-safe.</summary>
/// <remarks>An index has only the next wake time of each key, so the state of a reminder is known only after its key is read.</remarks>
internal sealed class ReminderWork(WorkStore store, Func<MeshClient> getClient)
{
    /// <summary>A count reads the reminders of this many keys, which are due first. Of further keys, it counts one reminder each.</summary>
    public const int MaxCountedKeys = 1_000;

    private const int MaxPageSize = 250;

    private static readonly RequestOptions ChangeOptions = new() { Idempotent = true, IsForOwner = true, IsSystemRequest = true };

    /// <remarks>Each instance of a workflow has a wake time, so its counts are marked as capped only if it has delayed messages.</remarks>
    public async Task CountAsync(
        string service, bool isWorkflow, IReadOnlySet<string> runningIds, WorkCounts counts, CancellationToken cancellationToken)
    {
        var (now, mayHaveMore) = (store.Now, !isWorkflow);

        // Keys that are kept active come first in the index, and must not hide the others.
        if (!isWorkflow && await CountKeysAsync(KeyWake.KeptActive, KeyWake.BeforeEarliest).ConfigureAwait(false) is { } kept)
        {
            MarkCapped(kept);
        }

        if (await CountKeysAsync(KeyWake.Earliest, DateTimeOffset.MaxValue).ConfigureAwait(false) is not { } rest || !mayHaveMore)
        {
            return;
        }

        MarkCapped(rest);
        if (!isWorkflow) // each further key of a service has at least one reminder
        {
            var later = rest.Due > now ? rest : new(now.AddMilliseconds(1), "");
            counts.Add(BackgroundState.Queued, await CountWakesAsync(rest, now).ConfigureAwait(false));
            counts.Add(BackgroundState.Scheduled, await CountWakesAsync(later, now.AddYears(100)).ConfigureAwait(false));
        }

        // Returns the first key that was not counted; null if there is none.
        async Task<DuePlace?> CountKeysAsync(DateTimeOffset from, DateTimeOffset until)
        {
            var (keys, firstPage) = (0, until == KeyWake.BeforeEarliest ? 1 : MaxPageSize); // most services keep no key active
            var rows = ReadRowsAsync(service, new(from, ""), firstPage, cancellationToken).TakeWhile(row => row.Place.Due <= until);
            await foreach (var row in rows.ConfigureAwait(false))
            {
                if (++keys > MaxCountedKeys)
                {
                    return row.Place;
                }

                foreach (var (name, reminder) in Parse(row.Reminders))
                {
                    var own = GetState(reminder, now);
                    mayHaveMore = true;
                    counts.Add(own, 1);
                    var isWaiting = own == BackgroundState.Queued && !runningIds.Contains(WorkIds.ForReminder(row.Place.Key, name));
                    counts.AddWait(isWaiting ? reminder.Next ?? reminder.Due : null);
                }
            }

            return null;
        }

        Task<long> CountWakesAsync(DuePlace from, DateTimeOffset until) =>
            store.RunAsync(tables => tables.CountWakesAsync(service, from, until, WorkCounts.Max));

        void MarkCapped(DuePlace uncounted)
        {
            BackgroundState[] all = [BackgroundState.Scheduled, BackgroundState.Retrying, BackgroundState.Queued];
            Array.ForEach([.. all.Where(own => uncounted.Due <= GetLatestWake(own, now))], counts.MarkCapped);
        }
    }

    public IEnumerable<WorkRange> GetRanges(BackgroundFilter filter)
    {
        var hasReminders = filter.State is BackgroundState.Scheduled or BackgroundState.Queued or BackgroundState.Retrying;
        return hasReminders ? [(after, size, token) => ReadAsync(filter, after, size, token)] : [];
    }

    /// <summary>Has the owner of one key change its reminders in one commit. Returns how many reminders it has changed.</summary>
    /// <exception cref="MeshException">The owner has not confirmed the change.</exception>
    public Task<int> ChangeAsync(BackgroundAction action, BackgroundItem[] reminders, CancellationToken cancellationToken)
    {
        var key = new DurableKey(reminders[0].Service, reminders[0].Key);
        var change = new ReminderChange(
            action == BackgroundAction.Delete, reminders.ToDictionary(item => item.ReminderName!, item => item.Run!));
        return ChangeAsync(key, change, cancellationToken);
    }

    /// <summary>Sends a change to the key's owner. Returns how many reminders the owner has changed.</summary>
    public async Task<int> ChangeAsync(DurableKey key, ReminderChange change, CancellationToken cancellationToken)
    {
        var result = await getClient().SendAsync(key.Service, key.Key, change.ToPayload(), ChangeOptions, cancellationToken)
            .ConfigureAwait(false);
        var reply = TypedReply.From(result);
        if (reply.IsReplied)
        {
            return JsonSerializer.Deserialize<int>(reply.Json.Span);
        }

        throw new MeshException(reply.Code!, $"Failed to change the reminders of {key}: {reply.Text}", result.Outcome, result.Reason);
    }

    /// <summary>An attempt without an outcome is running, or will be repeated after a crash.</summary>
    private static BackgroundState GetState(StoredReminder reminder, DateTimeOffset now)
    {
        if (reminder.NextAttemptAt <= now || reminder.UnknownEnds > 0)
        {
            return BackgroundState.Queued;
        }

        return reminder.Tries > 0 || reminder.Error is not null ? BackgroundState.Retrying : BackgroundState.Scheduled;
    }

    /// <summary>Returns the application's reminders. Workflows and limits show their own times as the states of instances.</summary>
    private static IEnumerable<KeyValuePair<string, StoredReminder>> Parse(byte[]? json) =>
        StoredKeyOutput.TryParseReminders(StoredState.None with { Reminders = json })?.Reminders.All
            .Where(entry => !ReminderChange.IsProtected(entry.Value)) ?? [];

    private static BackgroundItem CreateItem(string service, string key, string name, StoredReminder reminder, BackgroundState own) => new()
    {
        Id = WorkIds.ForReminder(key, name),
        Kind = BackgroundItemKind.Reminder,
        State = own,
        Service = service,
        Key = key,
        Method = name,
        ReminderName = name,
        Arguments = Excerpts.FromValue(reminder.ParseCall()?.Arguments ?? StoredKeyOutput.GetArguments(reminder)),
        FailedAttempts = Math.Max(0, reminder.Tries - reminder.UnknownEnds),
        Since = own == BackgroundState.Queued ? GetQueuedAt(reminder) : reminder.Error?.At,
        DueAt = own == BackgroundState.Queued ? null : reminder.NextAttemptAt,
        WaitsFor = own == BackgroundState.Queued ? "its key or a worker" : null,
        Error = BackgroundError.From(reminder.Error),
        Actions = own == BackgroundState.Queued ? [BackgroundAction.Delete] : [BackgroundAction.RunNow, BackgroundAction.Delete],
        Run = BackgroundCallIds.GetCallName(name, reminder),
        RunsLater = reminder.ParseCall()?.Schedule is not null,
    };

    /// <summary>A reminder that an operator runs early has its next attempt before its due time.</summary>
    private static DateTimeOffset GetQueuedAt(StoredReminder reminder) => reminder.Next < reminder.Due ? reminder.Next.Value : reminder.Due;

    /// <summary>Returns the wake time after which no key has a reminder in a state.</summary>
    private static DateTimeOffset GetLatestWake(BackgroundState own, DateTimeOffset now) => own switch
    {
        BackgroundState.Queued => now,
        BackgroundState.Retrying => now + RetryLaterRules.MaxDelay,
        _ => DateTimeOffset.MaxValue,
    };

    private async IAsyncEnumerable<WorkEntry> ReadAsync(
        BackgroundFilter filter, WorkPosition? after, int pageSize, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (service, now) = (filter.Name, store.Now);
        var keys = filter.Key is { } key ? [key] : filter.Ids?.Select(WorkIds.FindReminderKey).OfType<string>().Distinct().ToArray();
        var rows = keys is not null
            ? ReadKeysAsync(service, keys.Where(own => string.CompareOrdinal(own, after?.Key) >= 0), cancellationToken)
            : ReadRowsAsync(service, new(after?.Time ?? KeyWake.KeptActive, after?.Key ?? ""), pageSize, cancellationToken);
        var latest = GetLatestWake(filter.State, now);
        await foreach (var row in rows.TakeWhile(row => row.Place.Due <= latest).ConfigureAwait(false))
        {
            var position = new WorkPosition(row.Place.Key, Time: row.Place.Due);
            var isResumed = after?.Key == row.Place.Key && after.Time == row.Place.Due;
            var reminders = Parse(row.Reminders).Where(entry => GetState(entry.Value, now) == filter.State).ToList();
            for (var index = isResumed ? (int)Math.Clamp(after!.Number, 0, reminders.Count) : 0; index < reminders.Count; index++)
            {
                var (name, reminder) = reminders[index];
                yield return new(CreateItem(service, row.Place.Key, name, reminder, filter.State), position with { Number = index + 1 });
            }

            if (reminders.Count == 0 && !isResumed)
            {
                yield return new(Item: null, position);
            }
        }
    }

    private async IAsyncEnumerable<ReminderRow> ReadKeysAsync(
        string service, IEnumerable<string> keys, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var key in keys.Order(StringComparer.Ordinal))
        {
            var stored = await store.ReadAsync(new(service, key), cancellationToken).ConfigureAwait(false);
            yield return new(new(KeyWake.KeptActive, key), stored.Reminders);
        }
    }

    private async IAsyncEnumerable<ReminderRow> ReadRowsAsync(
        string service, DuePlace from, int pageSize, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        pageSize = Math.Min(pageSize, MaxPageSize);
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var rows = await store.RunAsync(tables => tables.ReadRemindersAsync(service, from, pageSize)).ConfigureAwait(false);
            foreach (var row in rows)
            {
                yield return row;
            }

            if (rows.Count < pageSize)
            {
                yield break;
            }

            from = rows[^1].Place with { Key = TextRange.GetSuccessor(rows[^1].Place.Key) };
            pageSize = MaxPageSize; // most rows were of other states, or the caller would have stopped
        }
    }
}
