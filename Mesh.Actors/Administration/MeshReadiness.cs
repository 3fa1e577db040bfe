using Mesh.Administration;

namespace Mesh;

/// <summary>Provides an extension method that waits until a node is ready.</summary>
public static class MeshReadiness
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// Waits until the node accepts requests (see <see cref="IMeshState.Readiness"/>). A request that you send earlier may end with
    /// <see cref="Outcome.Unreachable"/>.
    /// </summary>
    /// <param name="state">The state of the node.</param>
    /// <param name="cancellationToken">A token that cancels the wait. A node that finds no cluster never becomes ready.</param>
    /// <exception cref="OperationCanceledException">
    /// The wait was canceled, or the node is leaving or has exited. If this exception terminates your application, the process exits with
    /// the node's exit code.
    /// </exception>
    public static Task WaitUntilReadyAsync(this IMeshState state, CancellationToken cancellationToken = default) =>
        state.WaitUntilReadyAsync(TimeProvider.System, cancellationToken);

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
                throw new OperationCanceledException("The node cannot become ready, because it is leaving the cluster.");
            }

            await Task.Delay(Interval, clock, cancellation).ConfigureAwait(false);
        }
    }
}
