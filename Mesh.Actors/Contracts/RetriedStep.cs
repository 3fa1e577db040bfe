namespace Mesh.Contracts;

/// <summary>The workflow instance for which the current code runs a step that has had an earlier attempt.</summary>
/// <remarks>A step runs outside its key's turn, so it has no <see cref="CallChain"/> that could say this.</remarks>
internal sealed record RetriedStep(string Service, string Key)
{
    private static readonly AsyncLocal<RetriedStep?> Flow = new();

    /// <summary>Null outside a step, and in a step's first attempt.</summary>
    public static RetriedStep? Current { get => Flow.Value; set => Flow.Value = value; }
}
