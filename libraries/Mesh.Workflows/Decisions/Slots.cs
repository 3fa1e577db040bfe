using System.Globalization;
using Mesh.Storage;

namespace Mesh.Workflows;

/// <summary>Decides about the tickets with which steps wait for limits and hold their slots. Pure.</summary>
/// <remarks>The messages follow from the tickets before and after a commit, so no way of ending an attempt can forget one.</remarks>
internal static class Slots
{
    /// <summary>Gives up the place in a queue that changed code no longer names.</summary>
    public static OpenOperation DropIfChanged(OpenOperation step, StepOptions? options) =>
        step.Slot is { } ticket && (ticket.Limit != options?.Limit || ticket.Partition != options.Partition) ? step.WithoutAttempt() : step;

    /// <summary>Lets a step wait for its limit, or ask again.</summary>
    /// <exception cref="WorkflowFaultException">This node does not know the limit.</exception>
    public static OpenOperation Ask(OpenOperation step, StepOptions options, WorkflowSettings settings, in TurnFacts facts)
    {
        if (!settings.Limits.ContainsKey(options.Limit!))
        {
            throw new WorkflowFaultException(
                "invalid-operation",
                $"'{step.Name}' names the limit '{options.Limit}', which this node does not have. Add it with AddLimit. The node's limits: "
                + $"{string.Join(", ", settings.Limits.Keys.Order(StringComparer.Ordinal).DefaultIfEmpty("none"))}.");
        }

        // Each ticket of a step begins with the step's time, so a retry does not go to the end of a long queue.
        var ticket = step.Slot is { } earlier
            ? earlier with { Repeats = earlier.Repeats + (settings.Safeguards.IsOn(Safeguard.WaitersAskAgain) ? 1 : 0) }
            : new(options.Limit!, options.Partition, string.Create(
                CultureInfo.InvariantCulture, $"{step.StartedAt.ToUnixTimeMilliseconds():x12}{facts.NextNumber():x8}{facts.CreateId()}"));
        var due = WorkflowLimits.Add(facts.Now, WorkflowLimits.GetAskAgainAfter(facts.Now - step.StartedAt));
        return step with { Slot = ticket, Due = due, SuspendedIn = null };
    }

    /// <summary>Gives a step a new ticket for the same place in the queue, which releases the old one.</summary>
    public static OpenOperation ReplaceTicket(OpenOperation step) =>
        step with { Slot = step.Slot! with { Id = $"{step.Slot.Id}r", IsReplacement = true } };

    /// <summary>
    /// Removes the tickets whose slots no attempt uses: a grant that the turn could not use, or the slot of a lost attempt. A step
    /// that waits for a worker keeps its slot.
    /// </summary>
    /// <param name="instance">The instance after a turn.</param>
    /// <param name="isLost">Whether an attempt is lost. A turn that was blocked has not given such attempts up.</param>
    public static Instance DropUnused(Instance instance, Func<OpenOperation, bool> isLost)
    {
        return instance.Open.Exists(IsUnused)
            ? instance with { Open = instance.Open.ConvertAll(open => IsUnused(open) ? open with { Slot = null } : open) }
            : instance;

        bool IsUnused(OpenOperation open) => open is { Slot.IsGranted: true, QueuedAt: null } && (open.Attempt is null || isLost(open));
    }

    /// <summary>Returns the messages to limits that a commit must send.</summary>
    public static IEnumerable<OutgoingMessage> CreateMessages(WorkflowDefinition definition, string key, Instance before, Instance after)
    {
        var ended = before.Open.Where(open => open.Slot is not null).ToDictionary(open => open.Slot!.Id);
        var asks = new List<OutgoingMessage>();
        foreach (var step in after.Open)
        {
            if (step.Slot is { } ticket && (!ended.Remove(ticket.Id, out var earlier) || earlier.Slot!.Repeats != ticket.Repeats))
            {
                var settings = definition.Settings.Limits.GetValueOrDefault(ticket.Limit);
                asks.Add(LimitCalls.CreateAsk(new(ticket, definition.Service, key, step.Name, step.StartedAt) { Settings = settings }));
            }
        }

        return ended.Values
            .Where(step => step.Attempt is null || definition.Safeguards.IsOn(Safeguard.EndedAttemptsRelease))
            .Select(step => LimitCalls.CreateRelease(step.Slot!, step.Attempt is null ? ReleaseCause.Unused : ReleaseCause.AttemptEnded))
            .Concat(asks);
    }
}
