namespace Mesh.Workflows;

/// <summary>The result of <see cref="WorkflowCheck.Replay(string, Action{MeshBuilder}, IServiceProvider)"/>.</summary>
/// <param name="Replayed">The number of running and blocked instances that were replayed.</param>
/// <param name="Blocked">The running instances that the code would block.</param>
/// <param name="CatchingUp">The instances that would run added steps, calls or messages when they next wake.</param>
public sealed record WorkflowCheckResult(int Replayed, IReadOnlyList<WorkflowCheckFinding> Blocked, IReadOnlyList<WorkflowCheckFinding> CatchingUp)
{
    private const int MaxListed = 20;

    /// <summary>The instances that are already blocked, and that the code would not repair.</summary>
    public IReadOnlyList<WorkflowCheckFinding> StillBlocked { get; init; } = [];

    /// <summary>Returns a summary, with the first findings of each kind.</summary>
    public override string ToString() => string.Join(
        Environment.NewLine,
        [
            $"Instances replayed: {Replayed}. Would be blocked: {Blocked.Count}. Would catch up: {CatchingUp.Count}. Would stay blocked: {StillBlocked.Count}.",
            .. new[] { Blocked, CatchingUp, StillBlocked }.SelectMany(findings => findings.Take(MaxListed)).Select(finding => finding.ToString()),
        ]);
}

/// <summary>What new code would do to one instance.</summary>
/// <param name="Service">The name of the workflow.</param>
/// <param name="Key">The key of the instance.</param>
/// <param name="Message">Why the instance would be blocked, or what it would catch up.</param>
public sealed record WorkflowCheckFinding(string Service, string Key, string Message)
{
    /// <summary>Returns the instance and the message.</summary>
    public override string ToString() => $"{Service}/{Key}: {Message}";
}
