namespace Mesh.Workflows;

/// <summary>An entry of an instance's history, which is a collection of its key. A stored format.</summary>
/// <param name="Name">The name of the operation, after the prefixes of the loops around it.</param>
/// <param name="Kind">The kind of the operation.</param>
/// <param name="At">When the operation ended.</param>
internal sealed record HistoryEntry(string Name, WorkflowOperationKind Kind, DateTimeOffset At)
{
    /// <summary>The name of the collection.</summary>
    public const string Collection = "history";

    public DateTimeOffset? StartedAt { get; init; }

    /// <inheritdoc cref="WorkflowEvent.Target"/>
    public string? Target { get; init; }

    public RawJson? Value { get; init; }

    /// <summary>Whether a step or a call has no result, as opposed to the result null. Release 1.3 does not record this.</summary>
    public bool IsVoid { get; init; }

    public StoredError? Error { get; init; }

    /// <summary>Whether the operation has ended because its token was cancelled.</summary>
    public bool IsCancelled { get; init; }

    public int Failures { get; init; }

    /// <summary>For a failed step, what a retry of the instance continues from.</summary>
    public int Runs { get; init; }

    /// <inheritdoc cref="Runs"/>
    public RawJson? Checkpoint { get; init; }

    /// <inheritdoc cref="WaitingSignal.Request"/>
    public string? Request { get; init; }

    /// <summary>For an operation that was caught up, the number of the entry after which a replay expects it.</summary>
    public long? LateAfter { get; init; }

    /// <summary>For a loop, the number of rounds that have ended.</summary>
    public long Rounds { get; init; }

    /// <summary>For a loop, the view after those rounds, which a replay skips. Null if the view was not set during the loop.</summary>
    public RawJson? View { get; init; }

    /// <summary>For the start, the request context of the caller.</summary>
    public RawJson? Context { get; init; }

    /// <summary>For the start, the W3C traceparent of the caller's span.</summary>
    public string? Trace { get; init; }

    /// <summary>For the start, the mark of a retry.</summary>
    public GatedRetry? Retry { get; init; }

    /// <summary>Unique within a history. The names of operations never start with a dollar sign.</summary>
    public string Id => GetId(Kind, Name);

    public static string GetId(WorkflowOperationKind kind, string name) =>
        kind is WorkflowOperationKind.Start or WorkflowOperationKind.Cancel or WorkflowOperationKind.Change ? $"${kind} {name}" : name;

    /// <summary>Returns the operation with which a retry runs this failed operation again.</summary>
    public OpenOperation Reopen(DateTimeOffset now) =>
        new(Name, Kind, now) { Target = Target, Runs = Math.Max(Runs, Failures), Checkpoint = Checkpoint };
}

/// <summary>An entry with its key in the collection, and its stored size.</summary>
internal readonly record struct HistoryRow(long Number, HistoryEntry Entry, int Bytes)
{
    public static HistoryRow Parse(long number, RawJson json) => new(number, json.ToRecord<HistoryEntry>(), json.Bytes);
}
