using Microsoft.CodeAnalysis;

namespace Mesh.Analyzers;

/// <summary>
/// Finds data that the workflow's method, its steps and its rounds share, and that a replay would see with other contents.
/// </summary>
/// <remarks>The walker reports reads and writes in the order in which they run. A change that no other code reads is harmless.</remarks>
internal sealed class SharedDataCheck(OpenOperations operations, Action<Finding> report)
{
    private const string UseReturnedState = CaptureCheck.UseState + ", and afterward use the state that LoopAsync returns";

    /// <summary>The changes that a replay skips, and that nothing has overwritten or read since.</summary>
    private readonly Dictionary<Slot, List<(Region Region, Finding Finding)>> _skipped = [];

    public AttemptCheck Attempts { get; } = new(report);

    public void Read(Slot slot, Region region)
    {
        Attempts.Read(slot, region);
        if (!slot.IsVariable && slot.Owner.Region != region)
        {
            region.Step?.ReadSlots.Add(slot);
        }

        ReportSkippedChanges(slot, region);
    }

    /// <summary>Records that code which the walker cannot see gets an object.</summary>
    public void ReadAll(Value value, Region region)
    {
        Attempts.ReadAll(value, region);
        region.Step?.ReadObjects.Add(value);
        foreach (var slot in _skipped.Keys.Where(slot => slot.Owner.IsWithin(value)))
        {
            ReportSkippedChanges(slot, region);
        }

        if (value.QuerySource is { } source)
        {
            ReadAll(source, region);
        }
    }

    /// <param name="slot">What is changed.</param>
    /// <param name="region">The code that changes it.</param>
    /// <param name="change">The assignment or the call.</param>
    /// <param name="target">The expression that names what is changed.</param>
    /// <param name="replaces">Whether the earlier contents are gone afterward.</param>
    public void Write(Slot slot, Region region, IOperation change, IOperation target, bool replaces)
    {
        if (slot.Owner.IsService || slot.Owner.IsStatic)
        {
            return;
        }

        Attempts.Write(slot, region, change, target);
        if (replaces)
        {
            _skipped.Remove(slot);
        }

        var name = target.Syntax.ToString();
        if (!region.IsStep && operations.ToArray().Any(step => step.ReadSlots.Contains(slot) || step.ReadObjects.Any(slot.Owner.IsWithin)))
        {
            report(new(WorkflowRules.ChangeDuringStep, change, name));
        }

        if (slot.Owner.Region.IsWithin(region))
        {
            return;
        }

        if (!_skipped.TryGetValue(slot, out var changes))
        {
            _skipped[slot] = changes = [];
        }

        changes.Add((region, region.IsStep
            ? new(WorkflowRules.FurtherChangeInStep, change, name)
            : new(WorkflowRules.FurtherCaptureInLoop, change, $"change '{name}'", UseReturnedState)));
    }

    private void ReportSkippedChanges(Slot slot, Region reader)
    {
        if (!_skipped.TryGetValue(slot, out var changes))
        {
            return;
        }

        foreach (var change in changes.Where(change => !reader.IsWithin(change.Region)))
        {
            report(change.Finding);
        }

        changes.RemoveAll(change => !reader.IsWithin(change.Region));
    }
}
