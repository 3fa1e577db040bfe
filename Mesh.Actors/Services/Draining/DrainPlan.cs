using Akka.Actor;
using Mesh.Configuration;

namespace Mesh.Services;

/// <summary>Decides whether a node drains, for how long, and in which order. Pure.</summary>
internal static class DrainPlan
{
    /// <summary>How long a node that has left the rings waits for the others to confirm that. One of them may be silent.</summary>
    public static readonly TimeSpan HandoverTimeout = TimeSpan.FromSeconds(2);

    /// <summary>How long the application can still publish after the node has left the rings.</summary>
    public static readonly TimeSpan ApplicationTimeout = TimeSpan.FromSeconds(3);

    /// <summary>The time for the last events. With <see cref="ApplicationTimeout"/>, it fits into Akka's phase cluster-exiting.</summary>
    public static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(1);

    /// <summary>How long a drain that has timed out waits for the release of its jobs. Akka's phase has 250 ms more than the drain.</summary>
    public static readonly TimeSpan ReleaseTimeout = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// Whether a node that stops for this reason drains: it was asked to stop or to leave, or leaves for a fault of its own while
    /// it still works. A node that was downed, or can't go on, has no other node to hand its work to.
    /// </summary>
    public static bool AppliesTo(CoordinatedShutdown.Reason? reason) =>
        ExitCode.Of(reason) == ExitCode.Stopped || reason is MeshEnd { LeavesGracefully: true };

    /// <summary>Whether a node that stops for this reason is out of its cluster already: it was downed, or has downed itself.</summary>
    public static bool IsDown(CoordinatedShutdown.Reason? reason) =>
        reason is CoordinatedShutdown.ClusterDowningReason or MeshEnd && !AppliesTo(reason);

    /// <summary>Describes the reason, for the log.</summary>
    public static string InWords(CoordinatedShutdown.Reason? reason) =>
        reason switch
        {
            CoordinatedShutdown.ClusterLeavingReason => "the node was asked to leave the cluster",
            MeshEnd end => end.Why.TrimEnd('.'),
            _ => "the node was asked to stop",
        };

    /// <summary>
    /// Whether a service drains last: released strict keys that have no stand-in are unavailable until the ring changes, which is when
    /// all services have drained.
    /// </summary>
    public static bool IsLast(ServiceHost host) => host is KeyedHost { Definition.IsStrict: true };

    /// <summary>Maximum time that services draining last wait for the others; they need time of their own.</summary>
    public static TimeSpan WaitForOthers(DrainOptions options) => options.Timeout * 2 / 3;

    /// <summary>How long the node still accepts requests; zero if it isn't a member, since then no node sends any.</summary>
    public static TimeSpan Announce(DrainOptions options, bool isMember) => isMember ? options.Announce : TimeSpan.Zero;

    /// <summary>Describes the remaining requests: <c>3 requests (echo 2, sessions 1)</c>.</summary>
    public static string InWords(IReadOnlyCollection<(string Service, int UnderWay)> left)
    {
        var some = left.Where(one => one.UnderWay > 0).OrderBy(one => one.Service, StringComparer.Ordinal).ToArray();
        var count = some.Sum(one => one.UnderWay);
        return count == 0
            ? "nothing"
            : $"{count} {(count == 1 ? "request" : "requests")} "
                + $"({string.Join(", ", some.Select(one => $"{one.Service} {one.UnderWay}"))})";
    }
}
