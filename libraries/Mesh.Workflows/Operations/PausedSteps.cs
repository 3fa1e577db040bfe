using Mesh.Administration;
using Mesh.Services;
using Mesh.Telemetry;

namespace Mesh.Workflows;

/// <summary>Wakes the workers and the limits that a pause, a resume or a changed limit concerns. Thread-safe.</summary>
/// <remarks>
/// Each node wakes the limits, because a holder gives its slot back only if its own node knows the pause. A call that fails is not
/// repeated, because the reminder of a limit follows within a minute.
/// </remarks>
internal sealed class PausedSteps(IEnumerable<WorkflowEngine> engines, NodeLimits limits, NodeContext node) : IPausableSteps, IBackgroundWork
{
    private int _wakes; // the calls in flight

    public void Start() => limits.Pauses.Changed += OnChanged;

    public PausesAnswer Describe()
    {
        var running = engines.ToDictionary(engine => engine.Definition.Service, engine => engine.Steps.ListRunningLimits());
        return new(
            running.ToDictionary(workflow => workflow.Key, workflow => workflow.Value.Length),
            limits.Settings.Keys.ToDictionary(limit => limit, limit => running.Values.Sum(steps => steps.Count(used => used == limit))),
            [.. engines.Where(engine => engine.Definition.Settings.Timeout is not null).Select(engine => engine.Definition.Service)]);
    }

    public IEnumerable<string> DescribeRunning() => Volatile.Read(ref _wakes) > 0 ? ["a limit that was paused, resumed or changed"] : [];

    /// <summary>Does nothing, because a reset ends the calls in flight.</summary>
    public void Discard()
    {
    }

    private void OnChanged(IReadOnlyCollection<PauseTarget> targets)
    {
        if (node.IsResetting)
        {
            return;
        }

        var workflows = engines.Where(engine => targets.Contains(PauseTarget.Workflow(engine.Definition.Service))).ToArray();
        foreach (var engine in workflows)
        {
            engine.Steps.Workers.TrySearch();
        }

        // Only a limit knows which workflows hold its slots.
        foreach (var limit in limits.Settings.Keys.Where(limit =>
            workflows.Length > 0 || targets.Any(target => target.Kind == PauseTargetKind.Limit && target.Name == limit)))
        {
            Interlocked.Increment(ref _wakes);
            limits.Calls.Run(() => WakeAsync(limit));
        }
    }

    private async Task WakeAsync(string limit)
    {
        await limits.Calls.TryCallAsync(LimitCalls.Service, limit, SystemCalls.Wake).ConfigureAwait(false);
        Interlocked.Decrement(ref _wakes);
    }
}
