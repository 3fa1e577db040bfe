namespace Mesh.Workflows;

/// <summary>The fixed limits and times of workflows. Together, the sizes keep the state of a key below its limit of 1 MiB.</summary>
internal static class WorkflowLimits
{
    public const int MaxNameLength = 100;

    /// <summary>The size of a name together with the prefixes of the loops around it.</summary>
    public const int MaxFullNameBytes = 400;

    public const int MaxOpenOperations = 1_000;

    /// <summary>The size of the names and targets of all open operations.</summary>
    public const int MaxOpenBytes = 128 * 1024;

    /// <summary>With more open operations, each keeps only the start of its last error.</summary>
    public const int MaxOpenWithWholeErrors = 20;

    /// <summary>The number of <see cref="Instance.Failures"/>.</summary>
    public const int MaxFailures = 3;

    public const int MaxWaitingSignals = 1_000;

    /// <summary>The size of the signals that wait, and separately that of the outcomes that wait.</summary>
    public const int MaxWaitingBytes = 256 * 1024;

    public const int MaxParents = 20;

    /// <summary>The number of <see cref="Instance.Waiters"/>.</summary>
    public const int MaxWaiters = 100;

    /// <summary>The size of <see cref="Instance.Waiters"/>.</summary>
    public const int MaxWaiterBytes = 32 * 1024;

    /// <summary>Every commit writes the view.</summary>
    public const int MaxViewBytes = 32 * 1024;

    public const int MaxCheckpointBytes = 16 * 1024;

    /// <summary>The size of the checkpoints of all open steps.</summary>
    public const int MaxOpenCheckpointBytes = 128 * 1024;

    /// <summary>The number of consecutive expired leases that block an instance, because the step may be what crashes the nodes.</summary>
    public const int MaxLapses = 3;

    /// <summary>After this many events or new entries, a turn commits, and the instance continues in the next one.</summary>
    public const int EventsPerTurn = 1_000;

    /// <summary>A turn also commits after this many bytes of entries or messages.</summary>
    public const int BytesPerTurn = 256 * 1024;

    /// <summary>What the method can record and send between two waits. With the rest of a turn, it must fit into one commit.</summary>
    public const int MaxEntriesPerEvent = 5_000;

    /// <inheritdoc cref="MaxEntriesPerEvent"/>
    public const int MaxBytesPerEvent = 3 * 1024 * 1024;

    /// <summary>Further entries of finished rounds are removed by later commits.</summary>
    public const int MaxRemovalsPerTurn = 3_000;

    /// <summary>More rounds without a wait are taken for an endless loop, which would hang the key.</summary>
    public const int MaxRoundsWithoutWait = 100_000;

    /// <summary>More operations without a wait are taken for an endless loop, such as one that retries a cancelled operation.</summary>
    public const int MaxOperationsWithoutWait = 20_000;

    /// <summary>The longest pause of a blocked instance between two tries.</summary>
    public static readonly TimeSpan MaxBlockedRetry = TimeSpan.FromHours(1);

    /// <summary>How long a suspect keeps the other suspects of its node waiting. See <see cref="SuspectSteps"/>.</summary>
    public static readonly TimeSpan SuspectTime = TimeSpan.FromSeconds(30);

    /// <summary>How long a step that was running in a crash keeps the slot of a limit while it may not begin.</summary>
    public static readonly TimeSpan PacedSlotTime = TimeSpan.FromSeconds(2);

    /// <summary>When an instance wakes that waits for no time. A key with a reminder is exempt from <c>expire-after</c>.</summary>
    public static readonly TimeSpan IdleWake = TimeSpan.FromDays(365);

    public static readonly TimeSpan MaxTimeout = WorkflowArguments.MaxTimeout;

    /// <summary>How long after the arrival of a request its caller can fetch the answer.</summary>
    public static readonly TimeSpan KeepAnswersFor = TimeSpan.FromDays(1);

    /// <summary>How long a waiter that was never withdrawn stays after its timeout, because the clocks of the nodes differ.</summary>
    public static readonly TimeSpan WaiterGrace = TimeSpan.FromHours(1);

    public static readonly TimeSpan MinLease = TimeSpan.FromSeconds(10);

    public static readonly TimeSpan MaxLease = TimeSpan.FromMinutes(1);

    /// <summary>Returns the lease of an attempt. It grows with the age, so that a long step costs few commits.</summary>
    public static TimeSpan GetLease(TimeSpan age) => TimeSpan.FromTicks(Math.Clamp(age.Ticks, MinLease.Ticks, MaxLease.Ticks));

    /// <summary>Returns when a blocked instance tries again. The pause doubles.</summary>
    public static TimeSpan GetBlockedRetry(TimeSpan blockedFor) =>
        TimeSpan.FromTicks(Math.Clamp(blockedFor.Ticks, TimeSpan.TicksPerMinute, MaxBlockedRetry.Ticks));

    /// <summary>Returns when a queued step tries again if no worker may wake it. See <see cref="EngineHost.MustPoll"/>.</summary>
    public static TimeSpan GetBusyRetry(TimeSpan waited) => TimeSpan.FromSeconds(Math.Clamp(waited.TotalSeconds / 2, 1, 60));

    /// <summary>Returns the time after which a step that is woken asks its limit again.</summary>
    public static TimeSpan GetAskAgainAfter(TimeSpan waited) => TimeSpan.FromMinutes(Math.Clamp(waited.TotalMinutes, 10, 24 * 60));

    /// <summary>Rounds a time down to the precision of reminders.</summary>
    public static DateTimeOffset Truncate(DateTimeOffset time) => DateTimeOffset.FromUnixTimeMilliseconds(time.ToUnixTimeMilliseconds());

    /// <summary>Adds a duration, rounded up to the precision of reminders. Returns null for a time that never comes.</summary>
    public static DateTimeOffset? Add(DateTimeOffset time, TimeSpan duration) => duration > TimeSpan.FromDays(365_000)
        ? null
        : time.AddMilliseconds(Math.Ceiling(Math.Max(duration.TotalMilliseconds, 0)));
}
