namespace Mesh.Contracts;

/// <summary>
/// Marks the code that runs for work that Mesh has already accepted: a message, a job, a reminder, a timer, a workflow's step, a
/// deactivation hook, or the message of a route. <c>max-queue-wait</c> does not apply to its calls, because a rejection would fail the work.
/// </summary>
internal static class BackgroundFlow
{
    private static readonly AsyncLocal<object?> Flow = new();
    private static readonly object Mark = new();

    public static bool IsCurrent => Flow.Value is not null;

    /// <summary>Marks the current execution context. Call this from code that keeps the change from its own caller.</summary>
    public static void Enter() => Flow.Value = Mark;
}
