using Mesh.Administration;

namespace Mesh;

/// <summary>Waits for a node to be ready.</summary>
public static class MeshReadiness
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// Completes when the node accepts requests: see <see cref="IMeshState.Readiness"/>. A request before that may end as
    /// <see cref="Outcome.Unreachable"/>.
    /// </summary>
    /// <param name="state">The state of the node.</param>
    /// <param name="cancellation">Ends the wait. A node that finds no cluster does not become ready.</param>
    /// <exception cref="OperationCanceledException">The wait was cancelled, or the node is leaving or has exited. A program that ends by it has the node's exit code.</exception>
    public static Task WaitUntilReadyAsync(this IMeshState state, CancellationToken cancellation = default) =>
        state.WaitUntilReadyAsync(TimeProvider.System, cancellation);

    internal static async Task WaitUntilReadyAsync(this IMeshState state, TimeProvider clock, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(state);
        while (true)
        {
            if (state is MeshState { ExitDescription: { } exit })
            {
                throw new OperationCanceledException($"The node cannot become ready: {exit}");
            }

            if (state.Readiness.IsReady)
            {
                return;
            }

            if (state.IsDraining)
            {
                throw new OperationCanceledException("The node is leaving, and does not become ready any more.");
            }

            await Task.Delay(Interval, clock, cancellation).ConfigureAwait(false);
        }
    }
}
