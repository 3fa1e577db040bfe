using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using Mesh.FailureDetection;
using Mesh.Primitives;
using Mesh.Telemetry;
using Mesh.Transport;

namespace Mesh.Administration;

/// <summary>Metrics of the node itself.</summary>
internal static class NodeMeter
{
    private static readonly KeyValuePair<string, object?> Timer = new(Labels.Lag, "timer");
    private static readonly KeyValuePair<string, object?> ThreadPool = new(Labels.Lag, "thread-pool");
    private static readonly KeyValuePair<string, object?> Collections = new(Labels.Lag, "gc");

    public static void Create(Meter meter, IMeshState mesh, StarvationProbe probe, ImmutableArray<IRefusingPort> ports, DroppedMessages dropped)
    {
        meter.CreateObservableGauge(
            "mesh.node.ready", () => mesh.Readiness.IsReady ? 1 : 0, "{state}", "Whether this node is ready to accept requests: 1 or 0.");
        meter.CreateObservableGauge(
            "mesh.node.draining",
            () => mesh.IsDraining ? 1 : 0,
            "{state}",
            "Whether this node is draining before it leaves the cluster: 1 or 0.");
        meter.CreateObservableGauge(
            "mesh.node.doubt",
            () => mesh.Doubt,
            "{level}",
            "Factor by which this node extends its failure detection timeouts while it is starved of processor time. 1 is normal.");
        meter.CreateObservableGauge(
            "mesh.node.added_threads",
            () => PoolMinimum.Process.Added,
            "{thread}",
            "Threads by which Mesh has raised the minimum of the thread pool, because other threads are blocked.");
        meter.CreateObservableUpDownCounter(
            "mesh.node.alarms",
            () => mesh.Alarms.CountBy(alarm => alarm.Kind).Select(kind => Labels.Of(kind.Value, Labels.Alarm, kind.Key)),
            "{alarm}",
            "Number of active alarms on this node, by kind.");
        meter.CreateObservableCounter(
            "mesh.connection.refusals",
            () => ports.Select(port => Labels.Of(port.Refused, Labels.Plane, port.Plane)),
            "{connection}",
            "Connections that this node refused, or closed because of invalid data.");
        meter.CreateObservableCounter(
            "mesh.control.drops",
            () => dropped.Count,
            "{message}",
            "Control plane messages dropped because they could not be read or had the wrong recipient.");
        var lag = meter.CreateHistogram(
            "mesh.node.lag", "s", "Delays of this node from late timers, thread pool queuing and garbage collection, sampled at each "
                + "failure detector tick.", null, HistogramBuckets.Lags);
        probe.Measured += starvation =>
        {
            lag.Record(starvation.Late.TotalSeconds, Timer);
            lag.Record(starvation.PoolWait.TotalSeconds, ThreadPool);
            lag.Record(starvation.Paused.TotalSeconds, Collections);
        };
    }
}
