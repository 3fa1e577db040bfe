using Mesh.Administration;
using Mesh.Gateway.Dashboard.Workflows;
using Mesh.Primitives;

namespace Mesh.Gateway.Dashboard.Background;

/// <summary>Describes background work and its changes for an operator. Pure.</summary>
internal static class WorkNotice
{
    public static string GetVerb(BackgroundAction action) => action == BackgroundAction.RunNow ? "Run now" : $"{action}";

    public static string DescribeItem(BackgroundItem item) => item switch
    {
        { JobId: { } id } => $"job {id}",
        { Kind: BackgroundItemKind.Workflow } => $"instance {item.Key}",
        { Kind: BackgroundItemKind.Message, Number: 0 } => $"delayed message {item.Method} of {item.Key}",
        { Kind: BackgroundItemKind.Message } => $"message {item.Id} of {item.Key}",
        _ => $"reminder {item.Method} of {item.Key}",
    };

    /// <summary>Returns a count with its noun, such as <c>3 failed items</c>.</summary>
    public static string CountItems(long count, BackgroundState state) =>
        $"{WorkflowText.FormatCount(count)} {EnumNames.Of(state)} item{(count == 1 ? "" : "s")}";

    public static DashboardNotice ForProgress(BackgroundAction action, BackgroundFilter filter, BackgroundActionResult result) => new(
        $"In progress: {GetVerb(action).ToLowerInvariant()}, for {EnumNames.Of(filter.State)} work of {filter.Name}.",
        [$"Changed {WorkflowText.FormatCount(result.Changed)} of the {WorkflowText.FormatCount(result.Matched)} found so far. The action continues if you leave this page."]);

    /// <summary>Describes an action that has ended.</summary>
    /// <param name="action">The action.</param>
    /// <param name="filter">The selection.</param>
    /// <param name="result">The last result that the action has reported.</param>
    /// <param name="interruption">Why the action did not finish; null if it did.</param>
    public static DashboardNotice ForResult(BackgroundAction action, BackgroundFilter filter, BackgroundActionResult result, string? interruption)
    {
        var verb = action switch { BackgroundAction.RunNow => "Released", BackgroundAction.Retry => "Retried", _ => "Deleted" };
        var isUnfinished = result.HasMore || interruption is not null;
        string?[] more =
        [
            result.Skipped > 0 ? $"Skipped {WorkflowText.FormatCount(result.Skipped)} that had begun to run, or had changed." : null,
            result.Skipped > 0 && action == BackgroundAction.Delete ? "Pause the work, and repeat the action until nothing matches." : null,
            result.Kept > 0 ? $"{BackgroundFilter.KeptWork} are kept: {WorkflowText.FormatCount(result.Kept)}." : null,
            result.Failed > 0 ? $"Failed to change {WorkflowText.FormatCount(result.Failed)}. The first errors:" : null,
            .. result.Errors,
            interruption,
            isUnfinished ? "The action has not finished. Repeat it for the remaining items." : null,
        ];
        var least = interruption is null ? "" : "at least ";
        return new($"{verb} {least}{CountItems(result.Changed, filter.State)} of {filter.Name}.", [.. more.OfType<string>()], isUnfinished || result.Failed > 0);
    }

    public static DashboardNotice ForChange(string text, BackgroundChange change)
    {
        string?[] more =
        [
            change.Pause is not null && change.Running > 0 ? $"Still running: {change.Running}. Running work ends normally." : null,
            change.UnconfirmedNodes.Count > 0
                ? $"Not confirmed by {string.Join(", ", change.UnconfirmedNodes)}. The change applies there as soon as the node reads its store."
                : null,
            .. change.Warnings,
        ];
        return new(text, [.. more.OfType<string>()], change.UnconfirmedNodes.Count > 0 || change.Warnings.Count > 0);
    }

    /// <summary>Returns the words that follow "paused".</summary>
    public static string DescribeEnd(BackgroundPause pause) =>
        pause.Until is { } until ? $"until {WorkflowText.FormatTime(until)} UTC" : "until further notice";
}
