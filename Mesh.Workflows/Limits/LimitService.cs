using System.Collections.Immutable;
using System.Text.Json;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>
/// The typed service whose keys are the limits. One key grants all slots of its limit, so it needs no locks and no polling.
/// </summary>
internal sealed class LimitService(
    MeshKey name,
    IState<LimitState> state,
    [MeshCollection(LimitState.Holders)] IStateMap<string, RawJson> holders,
    [MeshCollection(LimitState.Waiters)] IStateMap<string, RawJson> waiters,
    WorkflowCommit commit,
    ILocal<LimitSlots> cache,
    NodeLimits limits) : ILimitSystem
{
    private const string Reminder = "wake";

    /// <summary>Further grants and checks follow in the next commit.</summary>
    private const int MaxMessagesPerCall = 1_000;

    private static readonly TimeSpan FirstCheck = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxCheckInterval = TimeSpan.FromMinutes(15);

    private readonly DateTimeOffset _now = WorkflowLimits.Truncate(limits.Clock.GetUtcNow());
    private readonly NodeLimit? _limit = limits.All.GetValueOrDefault(name.Value);

    /// <summary>Reads the service, which has only system methods. The application's filters therefore never stop a release.</summary>
    public static (ServiceClass? Class, ImmutableArray<string> Errors) Read(JsonSerializerOptions json)
    {
        var (service, errors) = ServiceClass.Read(WorkflowCommit.Features, typeof(ILimitSystem), typeof(LimitService), json);
        var empty = new ServiceContract(LimitCalls.Service, typeof(ILimitSystem), [], json);
        return (service is null ? null : service with { Contract = empty.WithSystemMethods(service.Contract), IsTrusted = true }, errors);
    }

    public async ValueTask AskAsync(RawJson claim)
    {
        var (slots, waiter) = (await GetSlotsAsync().ConfigureAwait(false), claim.ToRecord<SlotClaim>());
        if (!slots.Holders.ContainsKey(waiter.Ticket.EntryKey))
        {
            slots.Waiters.Add(waiters, waiter);
        }

        await GrantAsync(slots).ConfigureAwait(false);
    }

    public async ValueTask ReleaseAsync(RawJson release)
    {
        var (slots, (ticket, cause)) = (await GetSlotsAsync().ConfigureAwait(false), release.ToRecord<SlotRelease>());
        if (slots.RemoveHolder(holders, ticket) is not { } holder)
        {
            slots.Waiters.Remove(waiters, ticket.EntryKey);
        }
        else if (cause == ReleaseCause.Unused)
        {
            state.Value = state.Value with { Rate = state.Value.Rate.Refund(holder.Since) };
        }
        else if (cause == ReleaseCause.Checked)
        {
            commit.OnCommitted(() => limits.Log.Of(name.Value).SlotReclaimed(holder.Step, holder.Key, holder.Service, name.Value));
        }

        await GrantAsync(slots).ConfigureAwait(false);
    }

    /// <summary>A repeated grant repairs both a dropped grant and a dropped release.</summary>
    public async ValueTask WakeAsync()
    {
        var slots = await GetSlotsAsync().ConfigureAwait(false);
        var due = slots.Holders.Values.Where(holder => holder.CheckAt <= _now && limits.Applies(WorkflowRule.HoldersAreChecked));
        foreach (var holder in due.OrderBy(holder => holder.CheckAt).Take(MaxMessagesPerCall).ToArray())
        {
            var interval = TimeSpan.FromTicks(Math.Clamp((_now - holder.Since).Ticks, FirstCheck.Ticks, MaxCheckInterval.Ticks));
            slots.SetHolder(holders, holder with { CheckAt = _now + interval });
            commit.Send(LimitCalls.CreateGrant(holder, isCheck: true));
        }

        await GrantAsync(slots).ConfigureAwait(false);
    }

    public async ValueTask<RawJson> StatusAsync(int count) => RawJson.FromRecord(new LimitStatus(
        name.Value,
        _limit?.Settings.Describe() ?? "not defined on the node that owns the limit",
        await holders.CountAsync().ConfigureAwait(false),
        await waiters.CountAsync().ConfigureAwait(false),
        await ListAsync(holders, count).ConfigureAwait(false),
        await ListAsync(waiters, count).ConfigureAwait(false)));

    private static async ValueTask<List<LimitUser>> ListAsync(IStateMap<string, RawJson> claims, int count) => count == 0
        ? []
        : await claims.Values(limit: count)
            .Select(json => json.ToRecord<SlotClaim>())
            .Select(claim => new LimitUser(claim.Service, claim.Key, claim.Step, claim.Ticket.Partition, claim.Since))
            .ToListAsync()
            .ConfigureAwait(false);

    private ValueTask<LimitSlots> GetSlotsAsync() => cache.GetOrCreateAsync(() => LimitSlots.LoadAsync(holders));

    /// <summary>Grants all slots that are free, and sets the reminder.</summary>
    private async ValueTask GrantAsync(LimitSlots slots)
    {
        var wakeAt = _limit is null
            ? await WaitForSettingsAsync(slots).ConfigureAwait(false)
            : await GrantAsync(slots, _limit).ConfigureAwait(false);
        if (slots.Holders.Count > 0 && !(wakeAt < _now + FirstCheck))
        {
            wakeAt = _now + FirstCheck;
        }

        // An early reminder is harmless, and moving it costs the store an index update.
        var current = commit.Reminders.Current.All.GetValueOrDefault(Reminder)?.Due;
        if (wakeAt is { } due && !(current > _now && current <= due))
        {
            commit.Reminders.Set(Reminder, due, SystemCalls.Wake);
        }
    }

    /// <summary>Returns when a further grant may be possible without a release; null if none is.</summary>
    private async ValueTask<DateTimeOffset?> GrantAsync(LimitSlots slots, NodeLimit limit)
    {
        var (concurrency, maxPerPartition, rate) = limit.Settings;
        for (var count = 0; slots.Holders.Count < (concurrency ?? LimitSettings.MaxConcurrency); count++)
        {
            if (await slots.FindNextAsync(waiters, state.Value.LastPartition, maxPerPartition).ConfigureAwait(false) is not { } waiter)
            {
                break;
            }

            var window = rate is null ? RateWindow.Empty : state.Value.Rate.MoveTo(_now, rate);
            if (rate is not null && window.FindPauseEnd(rate) is { } end)
            {
                state.Value = state.Value with { Rate = window };
                return WorkflowLimits.Add(_now, end - _now);
            }

            if (count == MaxMessagesPerCall)
            {
                return _now;
            }

            state.Value = new() { LastPartition = waiter.Ticket.PartitionKey, Rate = rate is null ? window : window.Add(_now, rate) };
            slots.Waiters.Remove(waiters, waiter.Ticket.EntryKey);
            slots.SetHolder(holders, waiter with { Since = _now, CheckAt = _now + FirstCheck });
            commit.Send(LimitCalls.CreateGrant(waiter, isCheck: false));
            commit.OnCommitted(() => limit.OnGranted(_now - waiter.Since));
        }

        return null;
    }

    /// <summary>
    /// During a deployment that adds a limit, its key may be on a node of the previous version. The steps wait meanwhile.
    /// </summary>
    private async ValueTask<DateTimeOffset?> WaitForSettingsAsync(LimitSlots slots)
    {
        if (await slots.Waiters.FindFirstAsync(waiters, "").ConfigureAwait(false) is null)
        {
            return null;
        }

        limits.Log.Of(name.Value).LimitNotDefined(name.Value);
        return _now + TimeSpan.FromSeconds(10);
    }
}
