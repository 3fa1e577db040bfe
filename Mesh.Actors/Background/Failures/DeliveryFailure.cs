using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>Why the call of a message or a reminder failed.</summary>
/// <param name="Detail">The explanation for the log.</param>
/// <param name="NeedsOtherVersion">
/// Whether another version of the service may succeed: this version lacks the method, or cannot change state that a newer version stored.
/// </param>
/// <param name="Exception">The exception that the method threw; null if it threw none.</param>
internal readonly record struct DeliveryFailure(string Detail, bool NeedsOtherVersion = false, Exception? Exception = null)
{
    /// <summary>The failure of a call that is parked because it may crash processes.</summary>
    public static DeliveryFailure CrashedProcesses { get; } = new(
        "the call was started repeatedly without a recorded outcome, so it may be what crashes its process.")
    {
        Kind = FailureKind.CrashLimit,
    };

    /// <summary>The failure of a reminder that is parked after its last attempt, or of a message whose limit has been lowered.</summary>
    public static DeliveryFailure NoAttemptsLeft { get; } = new(
        "the call has used all attempts that message-attempts, reminder-attempts or [MessageOptions] allows. "
        + "\"pbm background errors\" shows the cause.")
    {
        Kind = FailureKind.NoAttemptsLeft,
    };

    /// <summary>The failure of a call whose method has not returned.</summary>
    public static DeliveryFailure Abandoned { get; } = new(
        "the method was abandoned, because it kept running after its timeout (background-timeout or TimeoutSeconds). Make the method observe its cancellation token.")
    {
        Kind = FailureKind.Abandoned,
        HasTimedOut = true,
    };

    public static DeliveryFailure UnreadableCall { get; } =
        new("its stored envelope (its context or schedule) is invalid. Export the key, correct the value, and import the key.")
        {
            Kind = FailureKind.UnreadableCall,
            SkipsHandler = true,
        };

    public FailureKind Kind { get; private init; }

    /// <summary>Whether the call has reached a limit before its method ran, so that this failure uses no further attempt.</summary>
    public bool HasReachedLimit => Kind is FailureKind.CrashLimit or FailureKind.NoAttemptsLeft;

    /// <summary>Whether the call was refused as forbidden. Its context never changes, so a retry would be refused too.</summary>
    public bool IsForbidden { get; init; }

    /// <summary>Whether the call's transaction was lost. The attempt counts unless the database was unavailable.</summary>
    public bool HasLostTransaction { get; init; }

    /// <summary>Whether no failure handler may see the message: its sender has no access, or the key or the call cannot be read.</summary>
    public bool SkipsHandler { get; init; }

    /// <summary>Whether this node cannot read a job's arguments. The attempt counts only if no other node is left to try the job.</summary>
    public bool HasUnreadableArguments { get; init; }

    /// <summary>Whether this node leaves a job with this failure to the nodes that have not tried it.</summary>
    public bool MayRunElsewhere => NeedsOtherVersion || HasUnreadableArguments;

    /// <summary>Whether the attempt has exceeded its time limit.</summary>
    public bool HasTimedOut { get; init; }

    /// <summary>The new value of <see cref="StoredFailure.SentIds"/>; null to keep the stored value.</summary>
    public IReadOnlyList<Guid>? SentIds { get; init; }

    /// <summary>The delay of <see cref="MeshException.RetryLater"/>; null for any other failure.</summary>
    public TimeSpan? RetryAfter { get; private init; }

    public static DeliveryFailure FromRetryLater(string reason, TimeSpan delay) =>
        new(StoredFailure.DescribeRetryLater(reason)) { RetryAfter = delay };

    public static DeliveryFailure FromUndeliverable(UndeliverableException exception) => new(exception.Message) { Kind = FailureKind.Undeliverable };

    public StoredFailure ToStored(DateTimeOffset now) => StoredFailure.Create(Detail, Exception, isDescriptionTheCause: HasTimedOut) with
    {
        At = now,
        HasTimedOut = HasTimedOut,
        SkipsHandler = SkipsHandler || IsForbidden,
    };

    /// <summary>Applies <c>mesh.state.store-exceptions</c>. Mesh's own explanations contain no text of the application, so they stay.</summary>
    public StoredFailure ToStored(DateTimeOffset now, bool storesExceptions)
    {
        var isOwnExplanation = HasTimedOut || Kind != FailureKind.Attempt;
        return isOwnExplanation && !storesExceptions ? (this with { Exception = null }).ToStored(now) : ToStored(now).Restrict(storesExceptions);
    }

    public static DeliveryFailure FromCommit(in CommitResult result) =>
        new(result.Detail ?? "the store refused the method's changes.", Exception: result.MethodFailure)
        {
            HasLostTransaction = result.HasLostTransaction,
        };
}

/// <summary>What has ended the call.</summary>
internal enum FailureKind
{
    /// <summary>The method, a filter or the commit has failed.</summary>
    Attempt,

    /// <summary>The method has not returned.</summary>
    Abandoned,

    /// <summary>The stored call cannot be read.</summary>
    UnreadableCall,

    /// <summary>The receiver is gone.</summary>
    Undeliverable,

    /// <summary>The call was running in too many crashes.</summary>
    CrashLimit,

    /// <summary>Earlier failures have used all attempts.</summary>
    NoAttemptsLeft,
}
