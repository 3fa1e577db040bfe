namespace Mesh.Background;

/// <summary>Decides which messages of a mailbox run, and which of them share a commit. Pure.</summary>
internal static class MessageBatchRules
{
    /// <summary>Decides what a batch does with its next message.</summary>
    public static BatchAdmission Admit(in MessageAttempt attempt, in MessageBatchState batch)
    {
        if (batch.IsPaused)
        {
            return BatchAdmission.EndBatch;
        }

        if (batch.HoldsRetries && attempt.HasRun)
        {
            return batch.HasStrictOrder ? BatchAdmission.HoldAndEndBatch : BatchAdmission.Hold;
        }

        // An abandoned message takes the earlier messages of its batch with it. Under strict order, they return together with it.
        var mustBeFirst = attempt.Step != MailStep.Run || attempt.Final is not null || attempt.IsJob || attempt.HasName
            || (batch.HasStrictOrder && attempt.HasRun);
        var isFull = batch.MustCommit || batch.WrittenBytes > MailRules.MaxSentBytes;
        return batch.HasMessages && (mustBeFirst || isFull) ? BatchAdmission.EndBatch : BatchAdmission.Begin;
    }

    /// <summary>Returns the failure of a message that is parked without running; null if the message runs.</summary>
    public static DeliveryFailure? FindParkReason(in MessageAttempt attempt)
    {
        if (attempt.Step != MailStep.Park)
        {
            return null;
        }

        return attempt.HasReachedCrashLimit ? DeliveryFailure.CrashedProcesses : DeliveryFailure.NoAttemptsLeft;
    }

    /// <summary>Returns whether a failure is recorded. An interrupted attempt proves nothing, so a suspect stays a suspect.</summary>
    public static bool CountsFailure(in MessageAttempt attempt, bool wasInterrupted) => attempt.Step == MailStep.Park || !wasInterrupted;

    /// <summary>Returns whether an attempt that has ended is the last of its batch.</summary>
    public static bool EndsBatch(in MessageAttempt attempt, in MessageBatchState batch, bool hasFailed) =>
        attempt.IsSuspect || attempt.Final is not null || attempt.IsJob || attempt.WasInRefusedCommit || batch.HasParticipants
        || batch.ChangesOwnRows || (hasFailed && batch.HasStrictOrder);
}

/// <summary>What a batch does with its next message.</summary>
internal enum BatchAdmission
{
    /// <summary>Take the message's step.</summary>
    Begin,

    /// <summary>Leave the message to a later batch.</summary>
    EndBatch,

    /// <summary>Postpone the message, and continue with the next message.</summary>
    Hold,

    /// <summary>Postpone the message. No later message may overtake it.</summary>
    HoldAndEndBatch,
}

/// <summary>The next attempt of a message.</summary>
internal readonly record struct MessageAttempt(MailStep Step)
{
    /// <summary>The failure for which the failure handler runs instead of the method; otherwise null.</summary>
    public FinalFailure? Final { get; init; }

    /// <summary>Whether an earlier attempt has failed, or has asked for a later try.</summary>
    public bool HasRun { get; init; }

    /// <summary>Whether the message is a job, which has its own commit.</summary>
    public bool IsJob { get; init; }

    /// <summary>Whether another sender can cancel the message. It begins right after its take, which has looked for a cancellation.</summary>
    public bool HasName { get; init; }

    public bool HasReachedCrashLimit { get; init; }

    /// <summary>Whether the message may be the reason why the store has refused a shared commit.</summary>
    public bool WasInRefusedCommit { get; init; }

    public bool IsSuspect => Step is MailStep.RunAsSuspect or MailStep.RunAlone;
}

/// <summary>A batch between two of its messages.</summary>
internal readonly record struct MessageBatchState
{
    public bool HasMessages { get; init; }

    public bool IsPaused { get; init; }

    /// <summary>The value of <c>mesh.state.hold-reminders</c>.</summary>
    public bool HoldsRetries { get; init; }

    public bool HasStrictOrder { get; init; }

    /// <inheritdoc cref="RunningTurn.MustCommit"/>
    public bool MustCommit { get; init; }

    /// <summary>The size of the messages and the entries that the batch has produced.</summary>
    public long WrittenBytes { get; init; }

    /// <inheritdoc cref="Keys.KeyChanges.ChangesOwnRows"/>
    public bool ChangesOwnRows { get; init; }

    /// <summary>Whether the commit can include more than the key's own changes, such as the application's rows.</summary>
    public bool HasParticipants { get; init; }
}
