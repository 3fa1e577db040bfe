using Akka.Actor;

namespace Mesh;

/// <summary>The exit codes of a node's process. A supervisor should restart the process only after <see cref="Removed"/>.</summary>
internal static class ExitCode
{
    /// <summary>The node was asked to stop or to leave the cluster.</summary>
    public const int Stopped = 0;

    /// <summary>
    /// The cluster removed the node, or the node shut itself down, for example after losing its quorum. Restart the node.
    /// </summary>
    public const int Removed = 70;

    /// <summary>The node was asked to stop, but could neither run nor store all messages of its routes.</summary>
    public const int LostMessages = 74;

    /// <summary>The node's configuration is invalid. Correct the configuration before you restart the node.</summary>
    public const int BadConfiguration = 78;

    /// <summary>Returns the exit code for the reason of an actor system's shutdown.</summary>
    /// <param name="reason">The reason of the coordinated shutdown, or null if no coordinated shutdown ran.</param>
    public static int Of(CoordinatedShutdown.Reason? reason) => reason switch
    {
        MeshEnd end => end.ExitCode,
        CoordinatedShutdown.ClrExitReason or CoordinatedShutdown.ClusterLeavingReason => Stopped,
        _ => Removed, // downed, quarantined, or stopped by Akka itself, for example after a failed TLS handshake
    };
}
