namespace Mesh.Benchmarks.Contenders;

/// <summary>A request ended without a reply.</summary>
/// <param name="outcome">The outcome of the request.</param>
internal sealed class NotRepliedException(string outcome) : Exception(outcome)
{
    /// <param name="result">The result of the request.</param>
    internal NotRepliedException(RequestResult result)
        : this($"{result.Outcome} ({result.Reason})")
    {
    }
}
