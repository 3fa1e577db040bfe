using System.Diagnostics.Metrics;
using Mesh.Background;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Metrics of jobs, of delayed messages, and of the limits that all background work of a node shares.</summary>
internal static class BackgroundMeter
{
    public static void Create(Meter meter, Suspects suspects, ConnectionBudget budget, DelayCounts delays, JobCounts jobs)
    {
        meter.CreateObservableCounter(
            "mesh.background.jobs",
            () => jobs.All.Select(entry => Labels.Of(entry.Count, Labels.Service, entry.Service, Labels.State, EnumNames.Of(entry.State))),
            "{job}",
            "Jobs that have succeeded or failed on this node, or were canceled, replaced or discarded there.");
        meter.CreateObservableCounter(
            "mesh.state.delayed.messages",
            () => delays.All.Select(
                entry => Labels.Of(entry.Count, Labels.Service, entry.Service, Labels.Outcome, EnumNames.Of(entry.Outcome))),
            "{message}",
            "Delayed messages that the keys of this node have scheduled, replaced, canceled or found due.");
        meter.CreateObservableUpDownCounter(
            "mesh.state.suspects",
            () => suspects.Keys,
            "{key}",
            "Keys that run, or wait to run, a message or reminder that a crashed process had taken.");
        meter.CreateObservableCounter(
            "mesh.state.suspect.runs",
            () => suspects.TotalRuns,
            "{run}",
            "Messages and reminders that were started without a recorded outcome, and then ran on this node without a crash.");
        meter.CreateObservableUpDownCounter(
            "mesh.state.background.connections",
            () => budget.Count.Running,
            "{connection}",
            "Connections of the application that running messages, events, reminders and steps can hold.");
        meter.CreateObservableUpDownCounter(
            "mesh.state.background.connection.waiters",
            () => budget.Waiting,
            "{waiter}",
            "Keys and steps that wait for a place in the budget of connections.");
        meter.CreateObservableUpDownCounter(
            "mesh.state.background.connection.limit",
            () => budget.Count.Limit,
            "{connection}",
            "Maximum number of the application's connections for background work (mesh.state.background-connections).");
    }
}
