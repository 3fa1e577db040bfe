using System.Diagnostics.Metrics;
using Mesh.Telemetry;
using Mesh.TypedServices;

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
            "Events that the keys of a topic have numbered and passed on here.");

        // Listeners may name any topic, so these have no label.
        meter.CreateObservableUpDownCounter(
            "mesh.topic.listeners", () => counts.Read().Values.Sum(one => one.Listeners), "{listener}", "Listeners of this node.");
        meter.CreateObservableCounter(
            "mesh.topic.listeners.cut",
            () => counts.Read().Values.Sum(one => one.CutOff),
            "{listener}",
            "Listeners that were cut off, because they read more slowly than events came.");
    }
}
