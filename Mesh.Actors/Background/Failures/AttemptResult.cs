namespace Mesh.Background;

/// <summary>How one attempt of a job, a message or a reminder has ended. <see cref="RowRules"/> decides what follows.</summary>
internal readonly record struct AttemptResult
{
    private AttemptResult(AttemptEnd end) => End = end;

    public static AttemptResult Succeeded { get; } = new(AttemptEnd.Succeeded);

    public static AttemptResult Interrupted { get; } = new(AttemptEnd.Interrupted);

    public static AttemptResult Canceled { get; } = new(AttemptEnd.Canceled);

    public AttemptEnd End { get; }

    /// <summary>Set only for <see cref="AttemptEnd.Failed"/>.</summary>
    public DeliveryFailure? Failure { get; private init; }

    /// <summary>Set only for <see cref="AttemptEnd.Waits"/>.</summary>
    public DateTimeOffset? WaitsUntil { get; private init; }

    /// <summary>Whether the runner deletes the row, in the commit that stores the attempt's changes.</summary>
    public bool RemovesRow => End == AttemptEnd.Succeeded;

    public static AttemptResult Fail(DeliveryFailure failure) => new(AttemptEnd.Failed) { Failure = failure };

    public static AttemptResult Wait(DateTimeOffset until) => new(AttemptEnd.Waits) { WaitsUntil = until };

    /// <summary>Returns the result of a method that has either failed or succeeded.</summary>
    public static AttemptResult FromCall(DeliveryFailure? failure) => failure is null ? Succeeded : Fail(failure.Value);
}

/// <summary>The ways in which an attempt can end.</summary>
internal enum AttemptEnd
{
    /// <summary>The method has returned, or the failure handler has removed the work.</summary>
    Succeeded,

    /// <summary>The job has not begun, because another run of its schedule is running, or because the node holds delayed work.</summary>
    Waits,

    /// <summary>The job's method has ended after the job was canceled, or had lost its lease.</summary>
    Canceled,

    /// <summary>The node has stopped the method, or has not begun it. The attempt proves nothing.</summary>
    Interrupted,

    /// <summary>The attempt has failed, or a limit has prevented it.</summary>
    Failed,
}
