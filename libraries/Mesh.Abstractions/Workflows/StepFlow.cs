namespace Mesh.Workflows;

/// <summary>Marks the execution context of a workflow's step, so that the test kit can tell which timers a step waits for.</summary>
internal static class StepFlow
{
    private static readonly AsyncLocal<object?> Flow = new();

    /// <summary>Identifies the attempt whose code is running; null outside a step.</summary>
    public static object? Current
    {
        get => Flow.Value;
        set => Flow.Value = value;
    }
}
