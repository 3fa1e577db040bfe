using System.Diagnostics.Metrics;
using Mesh.Background;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Metrics of the state that typed services store.</summary>
internal static class StateMeter
{
    public static void Create(Meter meter, StoreConnection connection, StoreHealth health, SendCounts sends, WorkCountCache counts)
    {
        meter.CreateObservableCounter(
            "mesh.state.commits",
            () => health.Commits.All.Select(
                entry => Labels.Of(entry.Count, Labels.Service, entry.Service, Labels.Outcome, EnumNames.Of(entry.Outcome))),
            "{commit}",
            "Attempts by this node to commit a request's changes to the state store, by outcome.");
        meter.CreateObservableCounter(
            "mesh.state.calls.shared",
            () => health.Commits.SharingCalls.Select(entry => Labels.Of(entry.Value, Labels.Service, entry.Key)),
            "{call}",
            "Calls that have shared a successful commit with other calls to the same key.");
        meter.CreateObservableCounter(
            "mesh.state.row_reads",
            () => health.RowReads.All.Select(
                entry => Labels.Of(entry.Count, Labels.Service, entry.Service, Labels.Outcome, EnumNames.Of(entry.Outcome))),
            "{read}",
            "Read-only calls that this node has tried to answer from the key's row, by outcome.");
        health.Commits.Durations = meter.CreateHistogram(
            "mesh.state.commit.duration",
            "s",
            "Time to commit a request's changes and its reply to the state store.", null, HistogramBuckets.Requests);
        health.Commits.Sizes = meter.CreateHistogram(
            "mesh.state.commit.size",
            "By",
            "Size of a request's commit, including state, reminders, messages and the reply.", null, HistogramBuckets.Sizes);
        meter.CreateObservableCounter(
            "mesh.state.sends",
            () => sends.All.Select(
                entry => Labels.Of(entry.Count, Labels.Service, entry.Service, Labels.Outcome, EnumNames.Of(entry.Outcome))),
            "{send}",
            "Durable sends from this node, counted for each receiving key, by outcome.");
        meter.CreateObservableUpDownCounter(
            "mesh.state.messages",
            () => counts.PeekSwept().SelectMany(entry => new[]
            {
                Labels.Of(entry.Waiting, Labels.Service, entry.Service, Labels.State, "waiting", Labels.Paused, GetPaused(entry)),
                Labels.Of(entry.Parked, Labels.Service, entry.Service, Labels.State, "parked", Labels.Paused, GetPaused(entry)),
            }),
            "{message}",
            "Stored messages that are waiting for delivery or are parked (dead letters).");
        meter.CreateObservableUpDownCounter(
            "mesh.state.reminders.late",
            () => counts.PeekSwept().Select(entry => Measure(entry.Late, entry)),
            "{key}",
            "Keys with a reminder that is at least 10 seconds overdue.");
        meter.CreateObservableGauge(
            "mesh.state.messages.age",
            () => counts.PeekSwept()
                .Where(entry => entry.MessageAge is not null)
                .Select(entry => Measure(entry.MessageAge!.Value.TotalSeconds, entry)),
            "s",
            "Time since the oldest waiting message was sent.");
        meter.CreateObservableGauge(
            "mesh.state.reminders.age",
            () => counts.PeekSwept().Select(entry => Measure(entry.ReminderAge.TotalSeconds, entry)),
            "s",
            "Time since the oldest late reminder was due.");
        meter.CreateObservableGauge(
            "mesh.background.pauses",
            () => connection.Pauses.Table.Pauses.Length,
            "{pause}",
            "Pauses of services, workflows, limits and partitions that this node knows.");
        meter.CreateObservableGauge(
            "mesh.state.store.up",
            () => MeasureUp(connection, health),
            "{state}",
            "Whether the state store accepts writes from this node: 1 or 0.");
        meter.CreateObservableGauge(
            "mesh.state.store.connection.limit",
            () => MeasureConnectionLimit(connection),
            "{connection}",
            "Connections to PostgreSQL that this node may use for Mesh's own statements.");

        Measurement<T> Measure<T>(T value, Backlog entry)
            where T : struct => Labels.Of(value, Labels.Service, entry.Service, Labels.Paused, GetPaused(entry));

        string GetPaused(Backlog entry) => Labels.Format(connection.Pauses.HoldsMail(entry.Service));
    }

    private static IEnumerable<Measurement<int>> MeasureConnectionLimit(StoreConnection connection) =>
        connection.IsOpen ? [new(connection.Store.ConnectionLimit?.Current ?? 0)] : [];

    private static IEnumerable<Measurement<int>> MeasureUp(StoreConnection connection, StoreHealth health) =>
        connection.IsOpen ? [new(health.CheckError is null && health.RequestError is null ? 1 : 0)]
        : connection.WaitReason is not null ? [new(0)]
        : [];
}
