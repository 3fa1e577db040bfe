namespace Mesh.TypedServices;

/// <summary>When stored calls run, and when they are tried again. Pure.</summary>
internal static class MailRules
{
    /// <summary>How long a method may continue after its key has begun to move: the key is not served until the method ends.</summary>
    public static readonly TimeSpan HandoverTime = TimeSpan.FromSeconds(20);

    /// <summary>
    /// How long a key waits for its state and its mail before it leaves them to the next mailbox turn, since its callers wait, too.
    /// </summary>
    public static readonly TimeSpan LoadTime = TimeSpan.FromSeconds(5);

    /// <summary>How long a key tries to commit the calls that have run.</summary>
    public static readonly TimeSpan StoreTime = TimeSpan.FromSeconds(10);

    /// <summary>After this time no further method begins: the key's callers get their turn first.</summary>
    public static readonly TimeSpan TurnTime = TimeSpan.FromMilliseconds(50);

    /// <summary>When messages have sent this many bytes, their changes are committed before the next one begins.</summary>
    public const int MaxSentBytes = 262_144;

    /// <summary>The mailbox limit, parked messages included, for messages that a caller's request sends.</summary>
    public const int MailboxLimit = 10_000;

    /// <summary>
    /// The mailbox limit for messages that a message or a reminder sends. It is higher, so that two mailboxes which callers have filled
    /// never deadlock.
    /// </summary>
    public const int MailboxLimitForMail = 10 * MailboxLimit;

    /// <summary>
    /// How many taken messages a key with strict order returns to the store. The store finds at most 16 postponed messages at a time, by
    /// due time, and a failed message before the returned ones must be among them.
    /// </summary>
    public const int MaxReturnedInOrder = 15;

    /// <summary>How often a message is tried. After that it is parked.</summary>
    public const int MaxTries = 10;

    /// <summary>How many processes may end while they run the same message or reminder. After that it is parked.</summary>
    public const int MaxUnknownEnds = 2;

    /// <summary>
    /// How long to wait before such a message is parked: the key's previous owner may be alive, and still run it. That owner cancels the
    /// method <see cref="HandoverTime"/> after it has lost the key.
    /// </summary>
    public static readonly TimeSpan ParkGracePeriod = HandoverTime + StoreTime;

    /// <summary>How long mail waits for a node with another version of the service, if this one can't run it.</summary>
    public static readonly TimeSpan VersionPause = TimeSpan.FromMinutes(1);

    /// <summary>
    /// How long a message that has failed before is postponed while <c>mesh.state.hold-reminders</c> is on: after a restore of the
    /// database, that holds back retries as well as reminders.
    /// </summary>
    public static readonly TimeSpan HoldRecheckInterval = TimeSpan.FromMinutes(1);

    /// <summary>By how much the clocks of nodes may differ.</summary>
    private static readonly TimeSpan ClockDifference = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestPause = TimeSpan.FromHours(1);

    /// <summary>Returns the time limit of a whole mailbox turn: a turn that takes longer hangs.</summary>
    /// <param name="backgroundTimeout">The time limit of one method.</param>
    public static TimeSpan GetTurnTimeout(TimeSpan backgroundTimeout) => TurnTime + LoadTime + backgroundTimeout + (2 * StoreTime);

    /// <summary>Decides how a message or a reminder may run.</summary>
    /// <remarks>
    /// When a process ends, it is unknown which of its running calls crashed it, or whether an operator stopped it. So each of them is a
    /// suspect, and runs alone the next time. If the process ends again, that call is the cause.
    /// </remarks>
    /// <param name="failures">How often its method has failed.</param>
    /// <param name="unknownEnds">How often it was dequeued (a message) or started (a reminder) without a recorded outcome.</param>
    public static MailStep ChooseStep(int failures, int unknownEnds) =>
        unknownEnds >= MaxUnknownEnds || failures >= MaxTries ? MailStep.Park
        : unknownEnds > 0 ? MailStep.RunAlone
        : MailStep.Run;

    /// <summary>Returns how often a message that failed was tried, and when it is tried again; null if it is parked.</summary>
    /// <param name="tries">How often it was tried before.</param>
    /// <param name="needsOtherVersion">See <see cref="DeliveryFailure"/>.</param>
    /// <param name="now">The time.</param>
    public static (int Tries, DateTimeOffset? Due) GetRetry(int tries, bool needsOtherVersion, DateTimeOffset now) =>
        needsOtherVersion ? (tries, now + VersionPause)
        : tries + 1 >= MaxTries ? (tries + 1, null)
        : (tries + 1, now + Pause(tries));

    /// <summary>
    /// Returns the due time of a message that keeps its position: early enough for the clock of the key's next owner, too. Otherwise later
    /// messages would overtake it.
    /// </summary>
    public static DateTimeOffset GetImmediateDueTime(DateTimeOffset now) => now - ClockDifference;

    /// <summary>Returns a reminder as it is stored before its method begins: the method may crash the process.</summary>
    public static StoredReminder StartAttempt(StoredReminder reminder, DateTimeOffset now) =>
        reminder with { Tries = reminder.Tries + 1, UnknownEnds = reminder.UnknownEnds + 1, Next = now + Pause(reminder.Tries) };

    /// <summary>Returns a reminder as it is stored after its method has failed. The pause counts from the failure.</summary>
    /// <param name="begun">The result of <see cref="StartAttempt"/>.</param>
    /// <param name="now">The time of the failure.</param>
    public static StoredReminder FailAttempt(StoredReminder begun, DateTimeOffset now) =>
        begun with { UnknownEnds = 0, Next = now + Pause(begun.Tries - 1) };

    private static TimeSpan Pause(int tries) => FirstPause * Math.Min(1L << Math.Min(tries, 30), LongestPause / FirstPause);
}

/// <summary>What to do with the next message or reminder.</summary>
internal enum MailStep
{
    /// <summary>It runs.</summary>
    Run,

    /// <summary>It may have crashed a process: no other suspect runs on this node meanwhile, and it has a commit of its own.</summary>
    RunAlone,

    /// <summary>It is parked until an operator decides.</summary>
    Park,
}
