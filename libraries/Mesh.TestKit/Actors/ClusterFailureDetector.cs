using Akka.Configuration;
using Akka.Event;
using Mesh.FailureDetection;
using Mesh.Primitives;

namespace Mesh.TestKit.Actors;

/// <summary>Mesh's own detector of silent members, by the cluster's time. Created by Akka.</summary>
/// <param name="config"><c>akka.cluster.failure-detector</c>.</param>
/// <param name="events">The event stream of the actor system that it works for.</param>
internal sealed class ClusterFailureDetector(Config config, EventStream events)
    : LinkAwareFailureDetector(config.GetTimeSpan("acceptable-heartbeat-pause"), events, ClockOf(NodeParts.Of(config).ClusterTime))
{
    private static Akka.Remote.Clock ClockOf(TimeProvider time) => () => (long)time.Monotonic().TotalMilliseconds;
}
