using Akka;
using Akka.Actor;
using Akka.Cluster;
using Mesh.Primitives;
using Mesh.Services;
using Microsoft.Extensions.Logging;

namespace Mesh.Hosting;

/// <summary>
/// Ends this node: at once when it can't continue, or after it has drained. Thread-safe; the first reason is kept.
/// </summary>
internal sealed class NodeLifecycle(ILogger log) : INodeExit
{
    private ActorSystem? _system;

    /// <summary>
    /// Raised when the node can no longer serve or send requests, with a description for callers. A node that leaves gracefully raises it
    /// only after it has left. May be raised more than once.
    /// </summary>
    public event Action<string>? Exited;

    /// <summary>Why this node ended itself; null if it has not.</summary>
    public MeshEnd? Ending { get; private set; }

    /// <summary>Why the actor system shuts down, or has; null if it does not, or has never run.</summary>
    public CoordinatedShutdown.Reason? ShutdownReason => _system is null ? null : CoordinatedShutdown.Get(_system).ShutdownReason;

    /// <summary>Why the node has decided to exit, or was removed; null if it runs, or was asked to stop.</summary>
    public CoordinatedShutdown.Reason? ExitReason => Ending ?? (DrainPlan.IsDown(ShutdownReason) ? ShutdownReason : null);

    /// <summary>Whether a graceful stop could neither run nor store all messages of the node's routes.</summary>
    public bool HasLostMessages { get; set; }

    /// <summary>Whether the application has sent a message to a route that a graceful stop had already closed.</summary>
    public bool HasDroppedLateMessages { get; set; }

    /// <summary>Whether the node has ended, whatever else the process does.</summary>
    public bool HasEnded => _system?.WhenTerminated.IsCompleted == true;

    private ActorSystem System => _system ?? throw new InvalidOperationException("this node has not started yet");

    /// <summary>Returns the exit code of the process, given the code that it would have if no message were lost.</summary>
    public int AdjustExitCode(int code) => code == ExitCode.Stopped && (HasLostMessages || HasDroppedLateMessages) ? ExitCode.LostMessages : code;

    /// <summary>Called when the node's actor system runs; the node can end from then on.</summary>
    public void Start(ActorSystem system)
    {
        _system = system;
        var shutdown = CoordinatedShutdown.Get(system);
        shutdown.AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, "mesh-report-down", () => ReportExit(DrainPlan.IsDown(ShutdownReason)));
        shutdown.AddTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate, "mesh-report-exit", () => ReportExit(hasExited: true));
    }

    /// <summary>Ends this node for good; does not wait until it has ended.</summary>
    /// <param name="exitCode">One of <see cref="ExitCode"/>. With any but <see cref="ExitCode.Stopped"/> the node downs itself
    /// instead of leaving the cluster gracefully, which could take long.</param>
    /// <param name="why">One line for the operator: what was found, and what was wanted.</param>
    public void End(int exitCode, string why)
    {
        if (TryBegin(new MeshEnd(exitCode, why)) && exitCode != ExitCode.Stopped)
        {
            var cluster = Cluster.Get(System);
            cluster.Down(cluster.SelfAddress);
        }
    }

    /// <summary>Ends this node, because it cannot work without the actor. In a shutdown, this method does nothing.</summary>
    public void OnActorStopped(ActorPath actor) => End(
        ExitCode.Removed,
        $"The actor {actor.ToStringWithoutAddress()} has stopped, and the node cannot work without it. Do not stop /user/mesh or its children. "
        + "A selection such as /user/* includes them.");

    /// <summary>
    /// Drains, leaves the cluster and ends this node because of a fault of its own; does not wait until it has ended.
    /// </summary>
    /// <param name="exitCode">One of <see cref="ExitCode"/>.</param>
    /// <param name="why">One line for the operator: what was found, and what was wanted.</param>
    public void LeaveFor(int exitCode, string why) => TryBegin(new MeshEnd(exitCode, why) { LeavesGracefully = true });

    /// <summary>Drains, leaves the cluster and ends this node; does not wait until it has ended.</summary>
    public void Leave() => _ = CoordinatedShutdown.Get(System).Run(CoordinatedShutdown.ClusterLeavingReason.Instance);

    private static string DescribeExit(CoordinatedShutdown.Reason? reason)
    {
        var cause = reason switch
        {
            MeshEnd end => end.Why.TrimEnd('.'),
            CoordinatedShutdown.ClusterDowningReason => "the cluster removed the node",
            CoordinatedShutdown.ClusterLeavingReason => "the node was asked to leave the cluster",
            CoordinatedShutdown.ClrExitReason or CoordinatedShutdown.ActorSystemTerminateReason => "the application's host was stopped",
            _ => $"the actor system shut down ({reason?.GetType().Name})",
        };
        var code = reason is CoordinatedShutdown.ActorSystemTerminateReason ? ExitCode.Stopped : ExitCode.Of(reason);
        var remedy = code == ExitCode.BadConfiguration ? "Correct the configuration, and restart the application." : "Restart the application.";
        return $"this node has exited with code {code}: {cause}. {remedy}";
    }

    private Task<Done> ReportExit(bool hasExited)
    {
        if (hasExited)
        {
            Exited?.Invoke(DescribeExit(ShutdownReason));
        }

        return Task.FromResult(Done.Instance);
    }

    private bool TryBegin(MeshEnd end)
    {
        var shutdown = CoordinatedShutdown.Get(System);
        if (shutdown.ShutdownReason is not null)
        {
            return false;
        }

        log.NodeEnds(end.ExitCode, end.Why);
        _ = shutdown.Run(Ending = end);
        return true;
    }
}
