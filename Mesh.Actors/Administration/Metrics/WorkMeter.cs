using System.Diagnostics.Metrics;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>The metrics of the six states. A collection returns the last counts, and starts the next count if that is due.</summary>
internal static class WorkMeter
{
    private const string KindLabel = "mesh.kind";
    private const string NameLabel = "mesh.name";

    public static void Create(Meter meter, WorkStore store, WorkCountCache counts)
    {
        meter.CreateObservableGauge(
            "mesh.background.work",
            () => GetRecent().SelectMany(summary => summary.Counts, (summary, count) =>
                new Measurement<long>(count.Value.Value, CreateLabels(summary).Append(new(Labels.State, EnumNames.Of(count.Key))))),
            "{item}",
            "Jobs, messages, reminders and workflow instances in the cluster, by state.");
        meter.CreateObservableGauge(
            "mesh.background.wait",
            () => GetRecent().Select(summary => new Measurement<double>(summary.OldestWait.TotalSeconds, CreateLabels(summary))),
            "s",
            "The longest wait among the queued background work in the cluster.");

        IReadOnlyList<BackgroundSummary> GetRecent() => store.IsOpen ? counts.Overview.Peek().Current?.Summaries ?? [] : [];
    }

    private static KeyValuePair<string, object?>[] CreateLabels(BackgroundSummary summary) =>
        [new(KindLabel, EnumNames.Of(summary.Kind)), new(NameLabel, summary.Name), new(Labels.Paused, Labels.Format(summary.IsPaused))];
}
