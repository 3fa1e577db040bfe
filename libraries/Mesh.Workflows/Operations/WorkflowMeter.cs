using System.Diagnostics.Metrics;
using Mesh.Keys;
using Mesh.Telemetry;

namespace Mesh.Workflows;

/// <summary>The metrics of the workflows of a node.</summary>
internal static class WorkflowMeter
{
    private const string LimitLabel = "mesh.limit";

    private static readonly WorkflowPhase[] FinalPhases = [WorkflowPhase.Completed, WorkflowPhase.Failed, WorkflowPhase.Cancelled, WorkflowPhase.Terminated];

    public static void Create(Meter meter, IReadOnlyList<WorkflowEngine> engines, NodeLimits limits, MailNotices notices)
    {
        meter.CreateObservableCounter(
            "mesh.workflows.started", () => Measure(engine => engine.Monitor.Started), "{instance}", "Workflow instances that this node has started.");
        meter.CreateObservableCounter(
            "mesh.workflows.ended",
            () => MeasureBy(engine => FinalPhases.Select(phase => ($"{phase}".ToLowerInvariant(), engine.Monitor.CountEnded(phase)))),
            "{instance}",
            "Workflow instances that have ended on this node.");
        meter.CreateObservableUpDownCounter(
            "mesh.workflows.blocked", () => Measure(engine => engine.Monitor.Blocked.Count), "{instance}", "Blocked workflow instances on this node.");
        meter.CreateObservableCounter(
            "mesh.workflows.replays", () => Measure(engine => engine.Monitor.Replays), "{replay}", "Times that this node has read an instance's history.");
        meter.CreateObservableCounter(
            "mesh.workflows.signals.unhandled",
            () => Measure(engine => engine.Monitor.UnhandledSignals),
            "{signal}",
            "Signals that workflows on this node have received, but may not have read or finished.");
        meter.CreateObservableCounter(
            "mesh.workflows.inspections",
            () => Measure(engine => engine.Monitor.Inspections),
            "{inspection}",
            "Times that this node has inspected a workflow's tasks to find out whether a receive is still wanted.");
        meter.CreateObservableCounter(
            "mesh.workflows.step.attempts",
            () => MeasureBy(engine => Enum.GetValues<StepEnding>()
                .Select(ending => ($"{ending}".ToLowerInvariant(), engine.Monitor.CountAttempts(ending)))
                .Append(("lost", engine.Monitor.LostAttempts))),
            "{attempt}",
            "Attempts of steps that have ended.");
        meter.CreateObservableUpDownCounter(
            "mesh.workflows.step.active",
            () => Measure(engine => engine.Steps.Active),
            "{attempt}",
            "Attempts of steps that run on this node, or whose results are not stored yet.");
        meter.CreateObservableUpDownCounter(
            "mesh.workflows.starts.queued",
            () => Measure(engine => (engine.Pacing?.Waiting ?? 0) + notices.CountWaiting(engine.Definition.Service)),
            "{start}",
            "Calls and sent messages that wait on this node for their turn to start or signal an instance.");
        meter.CreateObservableGauge(
            "mesh.workflows.waiting",
            () => MeasureBacklog<long>(
                backlog => [("worker", backlog.ForWorker.Count), ("limit", backlog.ForLimit.Count), ("scheduled", backlog.Scheduled)]),
            "{instance}",
            "Workflow instances in the cluster that wait for a worker, for a limit, or for a time or a signal.");
        meter.CreateObservableGauge(
            "mesh.workflows.waiting.age",
            () => MeasureBacklog<double>(
                backlog => [("worker", backlog.ForWorker.Age.TotalSeconds), ("limit", backlog.ForLimit.Age.TotalSeconds)]),
            "s",
            "The longest time for which a step in the cluster has been waiting for a worker or a limit.");
        meter.CreateObservableCounter(
            "mesh.workflows.limit.grants",
            () => limits.Counters.Select(limit => Labels.Of(limit.Value.Grants, LimitLabel, limit.Key)),
            "{grant}",
            "Slots that limits have granted on this node.");
        meter.CreateObservableCounter(
            "mesh.workflows.limit.wait",
            () => limits.Counters.Select(limit => Labels.Of(limit.Value.WaitedSeconds, LimitLabel, limit.Key)),
            "s",
            "The total time from the start of a step to its grant.");

        IEnumerable<Measurement<T>> MeasureBacklog<T>(Func<WorkflowBacklog, (string Reason, T Value)[]> read)
            where T : struct => engines.SelectMany(
            engine => engine.Backlog.GetRecent() is { } backlog ? read(backlog) : [],
            (engine, part) => Labels.Of(
                part.Value,
                Labels.Service,
                engine.Definition.Service,
                Labels.Reason,
                part.Reason,
                Labels.Paused,
                Labels.Format(IsPaused(engine, part.Reason))));

        // The age is that of the oldest waiter, so that waiter decides whether the wait for limits counts as paused.
        static bool IsPaused(WorkflowEngine engine, string reason) => engine.Host.Pauses.HoldsService(engine.Definition.Service)
            || (reason == "limit" && engine.Backlog.OldestTicket is { } ticket && engine.Host.Pauses.HoldsSlot(ticket.Limit, ticket.Partition));

        IEnumerable<Measurement<long>> Measure(Func<WorkflowEngine, long> read) =>
            engines.Select(engine => Labels.Of(read(engine), Labels.Service, engine.Definition.Service));

        IEnumerable<Measurement<long>> MeasureBy(Func<WorkflowEngine, IEnumerable<(string Outcome, long Count)>> read) => engines.SelectMany(
            read, (engine, value) => Labels.Of(value.Count, Labels.Service, engine.Definition.Service, Labels.Outcome, value.Outcome));
    }
}
