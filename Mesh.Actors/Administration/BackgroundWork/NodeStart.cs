using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Routing;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Lets an operation wait until its node has joined, because the view of a starting node has no members. Thread-safe.</summary>
internal sealed class NodeStart(StartGate gate, StoreConnection connection, NodeContext node)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    /// <summary>Whether the node has joined, and has not exited.</summary>
    public bool IsRunning => gate is { IsOpen: true, ExitDescription: null };

    /// <exception cref="MeshException">The node cannot open its store, has not joined in time, or has exited.</exception>
    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        if (connection.WaitReason is { } reason)
        {
            throw WorkErrors.CreateUnavailable($"{node.Name} is waiting for its store: {reason}.");
        }

        try
        {
            await gate.Opened.WaitAsync(Timeout, node.RequestClock, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            throw CreateError(RequestResults.NotStarted.Detail);
        }

        if (gate.ExitDescription is { } exit)
        {
            throw CreateError(exit);
        }
    }

    private static MeshException CreateError(string? why) =>
        new(EnumNames.Of(Reason.NoCandidate), $"Cannot access background work: {why}", Outcome.Unreachable, Reason.NoCandidate);
}
