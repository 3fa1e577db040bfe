using System.ComponentModel;
using Akka.Actor;

namespace Mesh;

/// <summary>The shutdown reason of a node that ended itself, with its exit code and an explanation for the operator.</summary>
/// <param name="exitCode">One of <see cref="Mesh.ExitCode"/>.</param>
/// <param name="why">One line: what was found, and what was expected.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class MeshEnd(int exitCode, string why) : CoordinatedShutdown.Reason
{
    /// <inheritdoc/>
    public override int ExitCode { get; } = exitCode;

    /// <summary>The cause, on one line.</summary>
    public string Why { get; } = why;

    /// <summary>Whether the node drains and leaves the cluster, as on a requested stop; otherwise it downs itself.</summary>
    internal bool LeavesGracefully { get; init; }

    /// <inheritdoc/>
    public override string ToString() => Why;
}
