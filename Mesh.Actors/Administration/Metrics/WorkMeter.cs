using System.Diagnostics.Metrics;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>The metrics of the six states. A collection returns the last counts, and starts the next count if that is due.</summary>
internal sealed class WorkMeter(NodeContext node, WorkStore store, BackgroundReader reader)
{
    private const string KindLabel = "mesh.kind";
    private const string NameLabel = "mesh.name";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(2);

    private readonly Lock _lock = new();
    private Task _counting = Task.CompletedTask;
    private TimeSpan? _countedAt;
    private IReadOnlyList<BackgroundSummary> _summaries = [];

    public void Create(Meter meter)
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
    }

    private static KeyValuePair<string, object?>[] CreateLabels(BackgroundSummary summary) =>
        [new(KindLabel, EnumNames.Of(summary.Kind)), new(NameLabel, summary.Name), new(Labels.Paused, Labels.Format(summary.IsPaused))];

    private IReadOnlyList<BackgroundSummary> GetRecent()
    {
        lock (_lock)
        {
            var age = node.Clock.Monotonic() - _countedAt ?? TimeSpan.MaxValue;
            if (age >= Interval && _counting.IsCompleted && store.IsOpen)
            {
                _counting = Task.Run(CountAsync);
            }

            return age <= MaxAge ? _summaries : [];
        }
    }

    private async Task CountAsync()
    {
        IReadOnlyList<BackgroundSummary> summaries = [];
        try
        {
            summaries = (await reader.GetOverviewAsync(CancellationToken.None).ConfigureAwait(false)).Summaries;
        }
        catch (Exception exception) when (exception is MeshException or InvalidOperationException) // the latter while the node stops
        {
            node.ThrottledLog.Of("background count").BackgroundCountFailed(exception.Message);
        }

        lock (_lock)
        {
            (_summaries, _countedAt) = (summaries, node.Clock.Monotonic());
        }
    }
}
