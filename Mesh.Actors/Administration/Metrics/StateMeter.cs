using System.Diagnostics.Metrics;
using Mesh.Primitives;
using Mesh.Telemetry;
using Mesh.TypedServices;

namespace Mesh.Administration;

/// <summary>Metrics of the state that typed services store.</summary>
internal static class StateMeter
{
    public static void Create(Meter meter, NodeStore store, StoreBacklog backlog)
    {
        meter.CreateObservableCounter(
            "mesh.state.commits",
            () => store.Health.Commits.All.Select(one => Labels.Of(one.Count, Labels.Service, one.Service, Labels.Outcome, EnumNames.Of(one.Outcome))),
            "{commit}",
            "Requests whose changes were to be stored here, by what became of that.");
        store.Health.Commits.Durations = meter.CreateHistogram(
            "mesh.state.commit.duration", "s", "How long it took to store a request's changes and its reply.", null, HistogramBuckets.Requests);
        store.Health.Commits.Sizes = meter.CreateHistogram(
            "mesh.state.commit.size", "By", "Size of what was to be stored of a request: state, reminders, messages, reply.", null, HistogramBuckets.Sizes);
        meter.CreateObservableUpDownCounter(
            "mesh.state.messages",
            () => backlog.Current.SelectMany(one => new[]
            {
                Labels.Of(one.Waiting, Labels.Service, one.Service, Labels.State, "waiting"),
                Labels.Of(one.Parked, Labels.Service, one.Service, Labels.State, "parked"),
            }),
            "{message}",
            "Messages in the store that have not taken effect.");
        meter.CreateObservableUpDownCounter(
            "mesh.state.reminders.late",
            () => backlog.Current.Select(one => Labels.Of(one.Late, Labels.Service, one.Service)),
            "{key}",
            "Keys with a reminder that should have come 10 s ago or earlier.");
        meter.CreateObservableGauge("mesh.state.store.up", () => UpOf(store), "{state}", "Whether the store takes what this node writes: 1 or 0.");
    }

    private static IEnumerable<Measurement<int>> UpOf(NodeStore store) =>
        store.Connection.IsOpen ? [new(store.Health.CheckError is null && store.Health.RequestError is null ? 1 : 0)]
        : store.Connection.WaitReason is not null ? [new(0)]
        : [];
}
