using Mesh.Keys;

namespace Mesh.Background;

/// <summary>The limits and retry rules for mail, which is the messages and due reminders of a stored key. Pure.</summary>
internal static class MailRules
{
    /// <summary>How long a method may continue after its key has started to move: the key is not served until the method ends.</summary>
    public static readonly TimeSpan HandoverTime = TimeSpan.FromSeconds(20);

    /// <summary>How often a node searches the store for due work. This is the longest delay of a reminder on an idle system.</summary>
    public static readonly TimeSpan SweepInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>After this time a mailbox turn starts no further method, so that the key's callers can run.</summary>
    public static readonly TimeSpan TurnTime = TimeSpan.FromMilliseconds(50);

    /// <summary>When messages have sent or written this many bytes, their changes are committed before the next message runs.</summary>
    public const int MaxSentBytes = 262_144;

    /// <summary>Up to this many failures, later messages wait for a message that encountered a deadlock or lost its connection.</summary>
    public const int LostTransactionsInOrder = 3;

    /// <summary>A message or reminder is parked after this many processes have ended while running it.</summary>
    public const int CrashLimit = 3;

    /// <summary>
    /// How long to wait before a message at the crash limit is parked: the key's previous owner may be alive, and still run it. That owner
    /// cancels the method <see cref="HandoverTime"/> after it has lost the key.
    /// </summary>
    public static readonly TimeSpan ParkGracePeriod = HandoverTime + BackgroundTimeouts.Commit;

    /// <summary>The minimum time between two runs of a method that the database could not serve.</summary>
    public static readonly TimeSpan OutagePause = TimeSpan.FromSeconds(1);

    /// <summary>How long mail waits for a node with another version of the service, if this version cannot run it.</summary>
    public static readonly TimeSpan VersionPause = TimeSpan.FromMinutes(1);

    /// <summary>
    /// How long a message that has failed before is postponed while <c>mesh.state.hold-reminders</c> is on: after a restore of the
    /// database, that holds back retries as well as reminders.
    /// </summary>
    public static readonly TimeSpan HoldRecheckInterval = TimeSpan.FromMinutes(1);

    /// <summary>This many reminders of a key keep their whole errors. Further reminders keep only the summary.</summary>
    public const int MaxWholeReminderErrors = 10;

    /// <summary>Further reminders of a key keep no error.</summary>
    public const int MaxReminderErrors = 100;

    /// <summary>The largest expected difference between the clocks of nodes.</summary>
    private static readonly TimeSpan MaxClockSkew = TimeSpan.FromSeconds(3);

    /// <summary>Returns the time limit of a whole mailbox turn: a turn that takes longer is considered hung.</summary>
    /// <param name="backgroundTimeout">The time limit of one method.</param>
    public static TimeSpan GetTurnTimeout(TimeSpan backgroundTimeout) =>
        TurnTime + BackgroundTimeouts.Load + backgroundTimeout + (2 * BackgroundTimeouts.Commit);

    /// <summary>Decides how a message or a reminder may run.</summary>
    /// <remarks>
    /// When a process ends, Mesh cannot tell which running call crashed it, or whether an operator stopped it. Each of those calls
    /// becomes a suspect, and its next start is recorded. Its last run before the crash limit is alone, so that the crash identifies it.
    /// </remarks>
    /// <param name="failures">How often the call's method has failed.</param>
    /// <param name="unknownEnds">How often the call was dequeued (a message) or started (a reminder) without a recorded outcome.</param>
    /// <param name="retries">The service's limits.</param>
    public static MailStep ChooseStep(int failures, int unknownEnds, MailRetries retries)
    {
        if (unknownEnds >= CrashLimit || retries.IsExhausted(failures))
        {
            return MailStep.Park;
        }

        if (unknownEnds == 0)
        {
            return MailStep.Run;
        }

        return unknownEnds == CrashLimit - 1 ? MailStep.RunAlone : MailStep.RunAsSuspect;
    }

    /// <summary>Decides how a failure handler runs. The handler is a suspect like any method, and runs alone at the crash limit.</summary>
    public static MailStep ChooseHandlerStep(int unknownEnds) =>
        unknownEnds >= CrashLimit ? MailStep.RunAlone : ChooseStep(failures: 0, unknownEnds, MailRetries.Default);

    /// <summary>
    /// Returns the due time for a message that must keep its position. The time must also have passed on the clock of the key's next
    /// owner. Otherwise later messages would overtake the message.
    /// </summary>
    public static DateTimeOffset GetImmediateDueTime(DateTimeOffset now) => now - MaxClockSkew;

    /// <summary>Returns a reminder as it is stored before its method starts, in case the method crashes the process.</summary>
    public static StoredReminder StartAttempt(StoredReminder reminder, DateTimeOffset now, MailRetries retries) =>
        reminder with { Tries = reminder.Tries + 1, UnknownEnds = reminder.UnknownEnds + 1, Next = now + retries.GetDelay(reminder.Tries) };

    /// <summary>Bounds the size of the errors of a key's reminders, because each commit of the key writes all of its reminders.</summary>
    public static StoredReminder LimitError(StoredReminder failed, ReminderSet others)
    {
        var errors = others.All.Values.Where(other => other.Error is not null).Select(other => other.Error!).ToList();
        if (failed.Error is null || errors.Count >= MaxReminderErrors)
        {
            return failed with { Error = null };
        }

        var hasRoom = errors.Count(error => error.Details is not null) < MaxWholeReminderErrors;
        return hasRoom ? failed : failed with { Error = failed.Error with { Details = null } };
    }

    /// <summary>Returns a reminder as it is stored after its method has failed. The pause counts from the failure.</summary>
    /// <param name="started">The result of <see cref="StartAttempt"/>.</param>
    /// <param name="now">The time of the failure.</param>
    /// <param name="retries">The service's limits.</param>
    public static StoredReminder FailAttempt(StoredReminder started, DateTimeOffset now, MailRetries retries)
    {
        // Earlier attempts without an outcome were ended by a crash or an outage, and are not failures.
        var failures = Math.Max(1, started.Tries - Math.Max(0, started.UnknownEnds - 1));
        return started with { Tries = failures, UnknownEnds = 0, Next = now + retries.GetDelay(failures - 1) };
    }
}

/// <summary>What to do with the next message or reminder.</summary>
internal enum MailStep
{
    /// <summary>Run the call normally.</summary>
    Run,

    /// <summary>The call may have crashed a process. Record its start, and give it its own commit.</summary>
    RunAsSuspect,

    /// <summary>One more crash parks the call. Run it as a suspect, while no other suspect runs on this node.</summary>
    RunAlone,

    /// <summary>Park the call until an operator retries or drops it.</summary>
    Park,
}
