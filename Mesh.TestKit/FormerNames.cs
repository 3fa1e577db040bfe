namespace Mesh.TestKit;

/// <summary>What members share that have had a better name since 1.0.0.</summary>
internal static class FormerNames
{
    /// <summary>
    /// A program could use these members only if it suppressed this id, which marked them as experimental. With any other id they would
    /// break its build where warnings are errors.
    /// </summary>
    public const string DiagnosticId = "MESH001";
}
