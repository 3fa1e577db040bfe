using System.Collections.Immutable;

namespace Mesh.Workflows;

/// <summary>Passes the signals that can restart an instance, and that a run has not received, on to the next run. Pure.</summary>
/// <remarks>A signal starts at most one run, so a method that never receives its signals does not restart without end.</remarks>
internal static class StartingSignals
{
    /// <summary>Lets the latest signal start a run. Signals with the same input and context share one stored start.</summary>
    public static Instance MarkLatest(Instance instance, RawJson input, WorkflowRestart restart, RawJson? context)
    {
        var starts = instance.Starts ?? [];
        if (starts.Find(known => known.Input == input && known.Restart == restart && known.Context == context) is not { } start)
        {
            start = new(starts.IsEmpty ? 1 : starts[^1].Id + 1, input, restart, context);
            starts = starts.Add(start);
        }

        var signals = instance.Signals;
        return instance with { Starts = starts, Signals = signals.SetItem(signals.Count - 1, signals[^1] with { Start = start.Id }) };
    }

    /// <summary>Keeps the waiting signals from starting a run, because somebody wants the instance to stop.</summary>
    public static Instance Disarm(Instance instance) => instance.Starts is null
        ? instance
        : instance with { Starts = null, Signals = instance.Signals.ConvertAll(signal => signal with { Start = null }) };

    /// <summary>Removes the starts that no signal needs. If the run has ended, also removes and returns the next run's signals.</summary>
    public static (Instance Instance, NextRun? Next) Settle(Instance instance, WorkflowDefinition definition)
    {
        var needed = instance.Signals.Select(signal => signal.Start).ToHashSet();
        var starts = (instance.Starts ?? []).FindAll(start => needed.Contains(start.Id));
        if (instance.IsActive)
        {
            return (instance with { Starts = starts.IsEmpty ? null : starts }, null);
        }

        var usable = starts.Where(start => InstanceEvents.MayStart(instance, start.Restart)).ToDictionary(start => start.Id);
        var signals = instance.Signals.FindAll(IsPassedOn);
        if (signals is not [var first, ..])
        {
            return (Disarm(instance), null);
        }

        var requests = signals.Select(signal => signal.Request).ToHashSet();
        var next = new NextRun(
            usable[first.Start!.Value],
            signals.SetItem(0, first with { Start = null }),
            instance.Requests?.FindAll(request => requests.Contains(request.Id)),
            starts);
        var ended = instance with
        {
            Signals = instance.Signals.RemoveAll(IsPassedOn),
            Requests = instance.Requests?.RemoveAll(request => requests.Contains(request.Id)),
        };
        return (ended, next);

        // An earlier build of the workflow may have stored the start of a signal that the current build drops.
        bool IsPassedOn(WaitingSignal signal) =>
            signal.Start is { } id && usable.ContainsKey(id) && !definition.DropsUnreceived(signal.Method);
    }
}

/// <summary>The start of a run, and what that run takes over from the run that has ended.</summary>
internal sealed record NextRun(
    RunStart Start, ImmutableList<WaitingSignal> Signals, ImmutableList<OpenRequest>? Requests, ImmutableList<RunStart> Starts)
{
    /// <summary>Adds the signals to a new run. The run's time must not be before theirs, even if the node's clock is.</summary>
    public Instance AddTo(Instance run) => run with
    {
        Signals = Signals,
        Requests = Requests,
        Starts = Starts,
        LastEventAt = Signals[^1].At > run.LastEventAt ? Signals[^1].At : run.LastEventAt,
    };
}
