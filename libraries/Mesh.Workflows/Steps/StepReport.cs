using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>How an attempt of a step has ended.</summary>
internal enum StepEnding
{
    Succeeded,

    /// <summary>The step has refused, or its last attempt has failed.</summary>
    Failed,

    /// <summary>The attempt has failed, and another one follows.</summary>
    Retrying,

    /// <summary>The attempt was stopped, or has never run. It does not count.</summary>
    Interrupted,

    /// <summary>The step's code has broken a rule, which blocks the instance.</summary>
    Blocked,
}

/// <summary>What a node tells the owner of an instance about one attempt. Nodes of neighboring versions exchange it.</summary>
internal sealed record StepReport(string Attempt, StepEnding Ending)
{
    public RawJson? Value { get; init; }

    public StoredError? Error { get; init; }

    public TimeSpan RetryAfter { get; init; }

    /// <summary>Whether a retry follows without counting a failure.</summary>
    public bool IsPostponed { get; init; }

    /// <summary>Whether the attempt was interrupted before its code began, so that it does not count as a run.</summary>
    public bool HasNotBegun { get; init; }

    public int Bytes => 100 + (Value?.Bytes ?? 0) + (Error?.Bytes ?? 0);
}

/// <summary>One request of a node to the owner of an instance. Repeating it is harmless.</summary>
/// <param name="Ended">The attempts that have ended.</param>
/// <param name="Running">The attempts whose leases are to be renewed.</param>
internal sealed record StepReports(IReadOnlyList<StepReport> Ended, IReadOnlyList<string> Running)
{
    public byte[] ToPayload() => TypedCall.ToPayload("$report", RawJson.ToArguments("reports", this));
}

/// <summary>The owner's answer to <see cref="StepReports"/>.</summary>
/// <param name="Stop">The running attempts that must stop.</param>
/// <param name="IsPostponed">Whether the instance had no room for the ended attempts. Their leases were renewed instead.</param>
internal sealed record StepReportAnswer(IReadOnlyList<string> Stop, bool IsPostponed)
{
    /// <summary>The attempts of <see cref="Stop"/> for whose end the instance does not wait; null for none.</summary>
    public IReadOnlyList<string>? Obsolete { get; init; }
}

/// <summary>The progress of an attempt. Repeating it is harmless.</summary>
/// <param name="Attempt">The ID of the attempt.</param>
/// <param name="Number">Increases within the attempt.</param>
/// <param name="Value">The progress.</param>
internal sealed record StepCheckpoint(string Attempt, long Number, RawJson? Value);

/// <summary>The owner's answer to a <see cref="StepCheckpoint"/>.</summary>
internal enum CheckpointAnswer
{
    Continue,

    /// <summary>The attempt is cancelled, or is no longer the current one.</summary>
    Stop,

    NoRoom,
}
