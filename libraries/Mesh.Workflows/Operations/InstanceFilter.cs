using System.Text.Json;
using Mesh.Administration;
using Mesh.Inspection;

namespace Mesh.Workflows;

/// <summary>The instances that a command with <c>--all</c> selects.</summary>
/// <param name="Service">The workflow.</param>
/// <param name="Phases">The phases.</param>
/// <param name="KeyPrefix">The start of the keys; null for all keys.</param>
/// <param name="IsRetrying">Whether an instance must have a step that is being retried.</param>
internal sealed record InstanceFilter(string Service, WorkflowPhase[] Phases, string? KeyPrefix, bool IsRetrying)
{
    /// <summary>Returns the arguments that an action accepts only with <c>--all</c>.</summary>
    public static IEnumerable<ArgumentDefinition> GetArguments(InstanceAction action)
    {
        yield return ArgumentDefinition.Switch("phase", "with --all: only instances in this phase", null, "--phase");
        yield return ArgumentDefinition.Switch("prefix", "with --all: only keys that start with this text", null, "--prefix");
        if (action.AcceptsRetrying)
        {
            yield return ArgumentDefinition.FlagOf(
                "retrying", "with --all: only running instances with a step that is being retried", "--retrying");
        }

        if (!action.IsDestructive)
        {
            yield return ArgumentDefinition.Switch(
                CommandPacer.Argument, "with --all: change at most this many instances per second", null, "--rate");
        }
    }

    /// <exception cref="CommandFailedException">The arguments are invalid.</exception>
    public static InstanceFilter Parse(CommandArguments arguments, InstanceAction action)
    {
        if (arguments.Value("prefix") is "")
        {
            throw new CommandFailedException("--prefix is empty. To select all keys, leave it out.");
        }

        var isRetrying = action.AcceptsRetrying && arguments.Has("retrying");
        var allowed = isRetrying ? [WorkflowPhase.Running] : action.Phases;
        var phases = ParsePhase(arguments.Value("phase"), allowed) is { } phase ? [phase] : allowed;
        return new(arguments.Required("service"), phases, arguments.Value("prefix"), isRetrying);
    }

    /// <summary>Parses the value of <c>--phase</c>. Returns null if there is no value.</summary>
    /// <exception cref="CommandFailedException">The value is not an allowed phase.</exception>
    public static WorkflowPhase? ParsePhase(string? text, WorkflowPhase[] allowed)
    {
        if (text is null)
        {
            return null;
        }

        var index = Array.FindIndex(allowed, phase => text.Equals($"{phase}", StringComparison.OrdinalIgnoreCase));
        return index >= 0
            ? allowed[index]
            : throw new CommandFailedException($"--phase is \"{text}\"; it must be one of these: {Format(allowed)}.");
    }

    public static string Format(WorkflowPhase[] phases) => string.Join(", ", phases).ToLowerInvariant();

    /// <summary>Returns whether an instance is still the run that a query has found, and still matches.</summary>
    public bool StillMatches(WorkflowInfo found, WorkflowStatus<JsonElement?> status) =>
        status.StartedAt == found.StartedAt
        && Phases.Contains(status.Phase)
        && (!IsRetrying || status.Open.Any(operation => operation.LastError is not null));
}
