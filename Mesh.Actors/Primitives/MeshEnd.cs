using Akka.Actor;

namespace Mesh;

/// <summary>
/// The shutdown reason of a node that shut itself down. The reason has the exit code and an explanation for the operator.
/// </summary>
/// <param name="exitCode">One of the constants of <see cref="Mesh.ExitCode"/>.</param>
/// <param name="why">A one-line explanation of the cause.</param>
internal sealed class MeshEnd(int exitCode, string why) : CoordinatedShutdown.Reason
{
    /// <inheritdoc/>
    public override int ExitCode { get; } = exitCode;

    /// <summary>A one-line explanation of the cause.</summary>
    public string Why { get; } = why;

    /// <summary>Whether the node drains and leaves the cluster, as on a requested stop; otherwise it downs itself.</summary>
    internal bool LeavesGracefully { get; init; }

    /// <inheritdoc/>
    public override string ToString() => Why;
}
