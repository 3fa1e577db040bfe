using System.Diagnostics.Metrics;
using Mesh.Background;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Metrics of topics.</summary>
internal static class TopicMeter
{
    public static void Create(Meter meter, TopicCounts counts)
    {
        meter.CreateObservableCounter(
            "mesh.topic.events",
            () => counts.Read().Where(one => one.Value.Events > 0).Select(one => Labels.Of(one.Value.Events, Labels.Topic, one.Key)),
            "{event}",
            "Published events that the topic's keys on this node have numbered and forwarded.");
        meter.CreateObservableCounter(
            "mesh.topic.events.dropped",
            () => counts.Read().Where(one => one.Value.Events > 0 || one.Value.Dropped > 0)
                .Select(one => Labels.Of(one.Value.Dropped, Labels.Topic, one.Key)),
            "{event}",
            "Transient events of this node that may not have reached their topic key.");

        // Listeners may name any topic, so these have no label.
        meter.CreateObservableUpDownCounter(
            "mesh.topic.listeners",
            () => counts.Read().Values.Sum(one => one.Listeners),
            "{listener}",
            "Number of event listeners on this node.");
        meter.CreateObservableCounter(
            "mesh.topic.listeners.cut",
            () => counts.Read().Values.Sum(one => one.CutOff),
            "{listener}",
            "Event listeners that were disconnected because they did not read their events fast enough.");
    }
}
