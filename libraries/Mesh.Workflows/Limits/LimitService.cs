using System.Collections.Immutable;
using System.Text.Json;
using Mesh.Keys;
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

    /// <summary>A step that has waited this long for its slot shows that the limit has a backlog.</summary>
    private static readonly TimeSpan ContendedAfter = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan FirstCheck = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxCheckInterval = TimeSpan.FromMinutes(15);

    /// <summary>The nodes wake a limit when its pause ends. Its reminder repairs a wake that was lost.</summary>
    private static readonly TimeSpan PauseCheck = TimeSpan.FromSeconds(10);

    private readonly DateTimeOffset _now = WorkflowLimits.Truncate(limits.Clock.GetUtcNow());
    private readonly PauseTable _pauses = limits.Pauses.Table;

    /// <summary>The key can be on any node that has a limit, also on one without this limit.</summary>
    private LimitSettings? Declared => limits.Settings.GetValueOrDefault(name.Value) ?? state.Value.Settings?.ToRecord<LimitSettings>();

    private LimitSettings? Settings => Declared?.With(_pauses.FindChange(name.Value)?.Size);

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
        if (waiter.Settings is { } settings && settings != state.Value.Settings)
        {
            state.Value = state.Value with { Settings = settings };
        }

        if (!slots.Holders.ContainsKey(waiter.Ticket.EntryKey))
        {
            await RecordWorkflowAsync(slots, waiter.Service).ConfigureAwait(false);
            slots.AddWaiter(waiters, waiter with { Settings = null });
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

    public async ValueTask HandOverAsync(RawJson tickets)
    {
        var slots = await GetSlotsAsync().ConfigureAwait(false);
        foreach (var ticket in tickets.ToRecord<SlotTicket[]>())
        {
            slots.RemoveHolder(holders, ticket);
        }

        await GrantAsync(slots).ConfigureAwait(false);
        var count = Math.Min(slots.Holders.Count, NodeLimits.MaxPrepared);
        var next = await slots.Waiters.TakeUnpreparedAsync(waiters, state.Value.LastPartition, count).ConfigureAwait(false);
        commit.OnCommitted(() => next.ForEach(limits.Prepare));
    }

    /// <summary>
    /// A repeated grant repairs both a dropped grant and a dropped release. It also makes a paused step that waits for a worker give its
    /// slot back.
    /// </summary>
    public async ValueTask WakeAsync()
    {
        var slots = await GetSlotsAsync().ConfigureAwait(false);
        var due = slots.Holders.Values.Where(
            holder => (IsCheckDue(holder) || IsPaused(holder)) && limits.Safeguards.IsOn(Safeguard.HoldersAreChecked));
        foreach (var holder in due.OrderBy(holder => holder.CheckAt).Take(MaxMessagesPerCall).ToArray())
        {
            if (limits.IsMissing(holder.Service))
            {
                // Nobody would answer. If the workflow returns, the holder asks again, because its grant or its lease has expired.
                // The grant of a replacement ticket does not expire, so that one attempt can exceed the limit.
                slots.RemoveHolder(holders, holder.Ticket);
                slots.MissingServices.Add(holder.Service);
                commit.OnCommitted(() => limits.Log.Of(name.Value).LimitedWorkflowMissing(holder.Service, name.Value));
                continue;
            }

            var interval = TimeSpan.FromTicks(Math.Clamp((_now - holder.Since).Ticks, FirstCheck.Ticks, MaxCheckInterval.Ticks));
            slots.SetHolder(holders, holder with { CheckAt = _now + interval });
            commit.Send(LimitCalls.CreateGrant(holder, isCheck: true));
        }

        await GrantAsync(slots).ConfigureAwait(false);
    }

    public async ValueTask<RawJson> StatusAsync(int count) => RawJson.FromRecord(new LimitStatus(
        name.Value,
        DescribeSettings(),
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

    /// <summary>Returns a tenth of the rate's period, but at least a second. A grant expires before a check can free its slot.</summary>
    private static TimeSpan GetGrantLifetime(LimitRate? rate) =>
        rate is null ? FirstCheck : TimeSpan.FromTicks(Math.Clamp(rate.Period.Ticks / 10, TimeSpan.TicksPerSecond, FirstCheck.Ticks));

    private ValueTask<LimitSlots> GetSlotsAsync() => cache.GetOrCreateAsync(() => LimitSlots.LoadAsync(holders));

    /// <summary>A check is also due if the clock has jumped back.</summary>
    private bool IsCheckDue(SlotClaim holder) => holder.CheckAt <= _now || holder.CheckAt > _now + MaxCheckInterval;

    private bool IsPaused(SlotClaim holder) =>
        _pauses.HoldsService(holder.Service, _now) || _pauses.HoldsSlot(name.Value, holder.Ticket.Partition, _now);

    private string DescribeSettings() => (Settings?.Describe() ?? "not defined on the node that owns the limit")
        + (_pauses.FindChange(name.Value) is null ? "" : " (changed)")
        + (_pauses.HoldsLimit(name.Value, _now) ? " (paused)" : "");

    /// <summary>Keeps <see cref="LimitState.Workflows"/> complete. Called before a waiter is added.</summary>
    private async ValueTask RecordWorkflowAsync(LimitSlots slots, string workflow)
    {
        var known = state.Value.Workflows;
        if (known == workflow)
        {
            return;
        }

        if (await slots.Waiters.FindFirstAsync(waiters, "").ConfigureAwait(false) is null)
        {
            state.Value = state.Value with { Workflows = workflow };
        }
        else if (known?.Split(' ').Contains(workflow) == false)
        {
            state.Value = state.Value with { Workflows = $"{known} {workflow}" };
        }
    }

    private bool AreAllWaitersPaused(SlotClaim next) => _pauses.HoldsService(next.Service, _now)
        && state.Value.Workflows?.Split(' ').All(workflow => _pauses.HoldsService(workflow, _now)) == true;

    /// <summary>Grants all slots that are free, and sets the reminder.</summary>
    private async ValueTask GrantAsync(LimitSlots slots)
    {
        if (Settings is not { } settings)
        {
            return; // no step has asked
        }

        slots.MissingServices.RemoveWhere(service => !limits.IsMissing(service));
        var (isPaused, pausedPartitions) = (_pauses.HoldsLimit(name.Value, _now), _pauses.ListPausedPartitions(name.Value, _now));
        slots.SetPaused(pausedPartitions);
        var wakeAt = isPaused ? null : await GrantAsync(slots, settings).ConfigureAwait(false);
        if (isPaused || pausedPartitions.Length > 0)
        {
            wakeAt = wakeAt < _now + PauseCheck ? wakeAt : _now + PauseCheck;
        }

        if (wakeAt is not null || slots.Holders.Count > 0)
        {
            wakeAt = wakeAt < _now + FirstCheck ? wakeAt : _now + FirstCheck; // a deployment may raise the rate during a long pause
        }
        else if (state.Value.Rate.Groups is [.., var last] && last.Last + settings.Rate?.Period is { } end && end > _now)
        {
            wakeAt = end; // a key with a reminder is exempt from expire-after, which would forget the grants
        }

        // An early reminder is harmless, and moving it costs the store an index update.
        var current = commit.Reminders.Current.All.GetValueOrDefault(Reminder)?.Due;
        if (wakeAt is { } due && !(current > _now && current <= due))
        {
            commit.Reminders.Set(Reminder, due, SystemCalls.Wake);
        }
    }

    /// <summary>Returns when a further grant may be possible without a release; null if none is.</summary>
    private async ValueTask<DateTimeOffset?> GrantAsync(LimitSlots slots, LimitSettings settings)
    {
        var (concurrency, maxPerPartition, rate) = settings;
        for (var count = 0; slots.Holders.Count < (concurrency ?? LimitSettings.MaxConcurrency); count++)
        {
            if (await slots.FindNextAsync(waiters, state.Value.LastPartition, maxPerPartition).ConfigureAwait(false) is not { } waiter)
            {
                break;
            }

            if (AreAllWaitersPaused(waiter))
            {
                return _now + FirstCheck; // nobody needs the queue, so the waiters stay in it. The end of a pause wakes the limit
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

            slots.Waiters.Remove(waiters, waiter.Ticket.EntryKey);
            if (slots.MissingServices.Contains(waiter.Service))
            {
                commit.Send(LimitCalls.CreateAskAgain(waiter));
                continue;
            }

            // Each paused waiter would otherwise keep a slot for a round trip, while the steps of other workflows wait behind it.
            if (_pauses.HoldsService(waiter.Service, _now) && !waiter.Ticket.IsReplacement)
            {
                state.Value = state.Value with { LastPartition = waiter.Ticket.PartitionKey };
                commit.Send(LimitCalls.CreateExpiredGrant(waiter));
                continue;
            }

            state.Value = state.Value with
            {
                LastPartition = waiter.Ticket.PartitionKey,
                Rate = rate is null ? window : window.Add(_now, rate),
            };
            slots.SetHolder(holders, waiter with { Since = _now, CheckAt = _now + FirstCheck });
            var ticket = waiter.Ticket with { IsContended = rate is null && _now - waiter.Since >= ContendedAfter };
            commit.Send(LimitCalls.CreateGrant(waiter with { Ticket = ticket }, isCheck: false, expiresAt: _now + GetGrantLifetime(rate)));
            commit.OnCommitted(() => limits.Counters.GetOrAdd(name.Value, static _ => new()).OnGranted(_now - waiter.Since));
        }

        return null;
    }
}
