using Mesh.Contracts;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>Decides which rows of a key a new row replaces or cancels. Pure.</summary>
internal static class AdmissionRules
{
    private static readonly TimeSpan MinPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(1);

    /// <summary>Returns the new rows in the order in which they were committed.</summary>
    public static IEnumerable<WorkRow> SelectNew(IEnumerable<WorkRow> rows) =>
        rows.Where(row => row.State == WorkState.New).OrderBy(row => row.Columns.CommitOrder ?? row.Seq);

    /// <summary>Returns whether any new row could cover a row.</summary>
    public static bool CanBeCovered(WorkRow row) => row.Kind == WorkKind.Job || row.IsDelayed;

    /// <summary>Returns whether a new row replaces or cancels a job or a message that was committed before it.</summary>
    public static bool Covers(WorkRow change, WorkRow row) => (change.Kind, change.Method) switch
    {
        _ when row.Kind == WorkKind.Cancellation => false,
        (WorkKind.Job, _) => row is { Kind: WorkKind.Job, IsForbidden: false },
        (WorkKind.Cancellation, CancellationMethods.Job) => row.Kind == WorkKind.Job,
        (WorkKind.Cancellation, CancellationMethods.Key) => CanBeCovered(row) && PrecedesDeletion(row, change),
        _ when change.Label is null => change.Links?.Cancels is { } id && id == row.Id,
        _ => row.Kind == WorkKind.Message && row.Label == change.Label,
    };

    /// <summary>Returns whether an attempt of a job has enqueued another job. That successor waits until the job has ended.</summary>
    public static bool IsParent(WorkRow job, WorkRow successor) => successor.Kind == WorkKind.Job && HasSent(job, successor);

    /// <summary>Returns whether a row comes from an attempt of a job.</summary>
    public static bool HasSent(WorkRow job, WorkRow row) => row.Links?.Parent?.Number is { } number
        && (number == ParentRow.Imported ? job is { Kind: WorkKind.Job, State: not WorkState.New, IsForbidden: false } && job.Seq < row.Seq : number == job.Seq);

    /// <summary>Returns whether a new row has no effect, because of a row that it would cover.</summary>
    /// <remarks>
    /// Another sender's job counts as newer than a successor, which repeats what its attempt knew at its start.
    /// A refused row that an operator has retried leaves later rows alone.
    /// </remarks>
    public static bool GivesWay(WorkRow change, WorkRow row) => change switch
    {
        { Failures: 0, Error: not null } when row.SentAs > change.Seq => change.Kind == WorkKind.Job || change.Label is not null
            || change.Method == CancellationMethods.Job,
        { Kind: WorkKind.Job, Links.Parent: not null } => !row.IsHeld && !IsParent(row, change) && row.Links?.Parent is null,
        _ => false,
    };

    /// <summary>Returns whether the cancellation of a running job or message also covers a later row, because that attempt has sent the row.</summary>
    /// <remarks>An attempt's own cancellation spares what it sends next. A service that the attempt calls may be stopping the chain.</remarks>
    public static bool CoversSuccessor(WorkRow cancellation, WorkRow later) =>
        cancellation.Kind == WorkKind.Cancellation && later.Links?.Parent is { } parent
        && (IsForJob(later) ? cancellation.Method == CancellationMethods.Job : cancellation.Label == later.Label)
        && (cancellation.Links?.Parent is not { } sender || (sender.IsCallee && !parent.IsCallee));

    /// <summary>Returns whether a row is a job, or the cancellation of a job.</summary>
    public static bool IsForJob(WorkRow row) => row is { Kind: WorkKind.Job } or { Kind: WorkKind.Cancellation, Method: CancellationMethods.Job };

    /// <summary>Returns whether a cancellation does all that an earlier cancellation does.</summary>
    public static bool Repeats(WorkRow cancellation, WorkRow earlier) =>
        earlier.Kind == WorkKind.Cancellation && cancellation.Kind == WorkKind.Cancellation && cancellation.Method != CancellationMethods.Key
        && (cancellation.Method, cancellation.Label, cancellation.Links?.Cancels) == (earlier.Method, earlier.Label, earlier.Links?.Cancels)
        && (cancellation.Links?.Parent is not { } sender || sender.IsCallee == earlier.Links?.Parent?.IsCallee);

    /// <summary>Returns whether two jobs, with their arguments, make the same call for the same caller.</summary>
    public static bool AreEqualCalls(WorkRow one, WorkRow other) => one.Method == other.Method
        && (one.Call?.Context?.Identity ?? Guid.Empty) == (other.Call?.Context?.Identity ?? Guid.Empty)
        && DefaultArguments.Remove(one.Columns.Body).SequenceEqual(DefaultArguments.Remove(other.Columns.Body));

    /// <summary>Returns when the sender of a row is checked again, after its check has thrown; null if no check has thrown.</summary>
    public static DateTimeOffset? FindNextCheck(WorkRow row) => row.Failures > 0 ? row.Error?.At + GetPause(row.Failures) : null;

    /// <summary>Returns the pause after a number of checks that have thrown. The pause doubles.</summary>
    public static TimeSpan GetPause(int failures) => TimeSpan.FromTicks((long)Math.Min(MinPause.Ticks * Math.Pow(2, failures - 1), MaxPause.Ticks));

    /// <remarks>What a key sends to itself before its deletion can have a higher number than the deleting message.</remarks>
    private static bool PrecedesDeletion(WorkRow row, WorkRow deletion)
    {
        var follows = (row.Id is { } id && deletion.Links?.Keeps?.Contains(id) == true)
            || (row.Links is not { IsOwn: true } && row.SentAs > deletion.Links?.DeletedIn);
        return row.SentAs < deletion.Seq && !follows;
    }
}
