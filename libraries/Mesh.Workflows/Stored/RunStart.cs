namespace Mesh.Workflows;

/// <summary>How a waiting signal starts the next run if the current run does not receive it. A stored format.</summary>
/// <param name="Id">Unique within <see cref="Instance.Starts"/>.</param>
/// <param name="Input">The input that the sender has passed.</param>
/// <param name="Restart">The setting of the signal's method.</param>
/// <param name="Context">The request context of the sender.</param>
internal sealed record RunStart(int Id, RawJson Input, WorkflowRestart Restart, RawJson? Context)
{
    public int Bytes => Input.Bytes + (Context?.Bytes ?? 0);
}
