namespace Mesh.Workflows;

/// <summary>What later runs keep of the latest run that has failed or timed out. A stored format.</summary>
/// <param name="EndedAt">When that run ended.</param>
/// <param name="Error">Its error, without details, because each commit of the later runs writes it again.</param>
/// <param name="Count">The number of failed runs that have been replaced.</param>
internal sealed record ReplacedFailure(DateTimeOffset EndedAt, StoredError Error, long Count)
{
    /// <summary>Returns what a new run keeps of the run that it replaces.</summary>
    public static ReplacedFailure? After(Instance earlier) => earlier is { HasFailed: true, EndedAt: { } endedAt, Error: { } error }
        ? new(endedAt, error with { Details = null, Failure = null }, (earlier.ReplacedFailure?.Count ?? 0) + 1)
        : earlier.ReplacedFailure;

    public WorkflowFailure ToPublic(bool showsCause) => new(EndedAt, Error.ToPublic(showsCause), Count);
}
