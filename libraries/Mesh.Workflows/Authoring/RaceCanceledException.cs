namespace Mesh.Workflows;

/// <summary>
/// The cancellation of a race in which contenders have completed anyway, for example because a payment could no longer be canceled.
/// </summary>
/// <param name="completed">The contenders that have completed.</param>
/// <param name="cancellation">The cancellation of the first contender that has ended.</param>
public sealed class RaceCanceledException(IReadOnlyList<RaceWinner> completed, OperationCanceledException cancellation)
    : TaskCanceledException(cancellation.Message, cancellation, cancellation.CancellationToken)
{
    /// <summary>The contenders that have completed, with their results.</summary>
    public IReadOnlyList<RaceWinner> Completed => completed;
}
