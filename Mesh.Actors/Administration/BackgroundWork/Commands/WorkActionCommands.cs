using Mesh.Inspection;
using Mesh.Primitives;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>background run-now</c>, <c>retry</c> and <c>delete</c>.</summary>
internal static class WorkActionCommands
{
    public static CommandDefinition RunNow { get; } =
        Create(BackgroundAction.RunNow, "Ends the delay of the scheduled or retrying work that matches.");

    public static CommandDefinition Retry { get; } = Create(BackgroundAction.Retry, "Retries the failed work that matches.");

    public static CommandDefinition Delete { get; } =
        Create(BackgroundAction.Delete, "Permanently deletes the work that matches. Nothing is compensated.");

    private static CommandDefinition Create(BackgroundAction action, string description)
    {
        ArgumentDefinition[] state =
            action == BackgroundAction.Retry ? [] : [WorkArguments.CreateState(BackgroundChanger.GetStates(action))];
        var rate = ArgumentDefinition.Switch(CommandPacer.Argument, "change at most this many items per second", null, "--rate");
        ArgumentDefinition[] options = action switch
        {
            BackgroundAction.Delete =>
            [
                ArgumentDefinition.FlagOf(
                    "begun", "also delete queued workflow instances that have begun, signals and recurring reminders",
                    "--include-begun"),
                ArgumentDefinition.FlagOf("yes", "confirm the deletion; without this flag, the command only counts", "-y", "--yes"),
            ],
            BackgroundAction.RunNow =>
                [rate, ArgumentDefinition.FlagOf("yes", "confirm that all scheduled work runs, if there is no filter", "-y", "--yes")],
            _ => [rate],
        };
        return new(
            EnumNames.Of(action),
            description,
            [WorkArguments.Name, .. state, .. WorkArguments.Filters, .. options],
            context => RunAsync(context, action).ExplainFailuresAsync())
        { ReportsProgress = true };
    }

    private static async IAsyncEnumerable<Output> RunAsync(CommandContext context, BackgroundAction action)
    {
        StoreAccess.GetStore(context);
        var clock = context.Services.GetRequiredService<NodeContext>().RequestClock;
        var filter = WorkArguments.Parse(context.Arguments, hasState: action != BackgroundAction.Retry);
        var isDeletion = action == BackgroundAction.Delete;
        filter = filter with { IncludesBegun = isDeletion && context.Arguments.Has("begun") };
        var onlyCounts = (isDeletion || filter is { State: BackgroundState.Scheduled, IsNarrow: false }) && !context.Arguments.Has("yes");
        var (progress, result) = (new CommandProgress(clock), new BackgroundActionResult());
        var run = context.Services.GetRequiredService<BackgroundChanger>()
            .RunAsync(action, filter, isDeletion ? null : CommandPacer.Parse(context.Arguments, clock), onlyCounts, context.Cancellation);
        await foreach (var current in run)
        {
            result = current;
            if (progress.IsDue)
            {
                yield return progress.Report($"Found {result.Matched:N0}, and changed {result.Changed:N0} so far.");
            }
        }

        var work = $"{EnumNames.Of(filter.State)} item";
        var kept = result.Kept == 0
            ? ""
            : $" {BackgroundFilter.KeptWork} are kept: {WorkOutput.Format(result.Kept)}. To delete them, add --include-begun.";
        if (result.Matched == 0)
        {
            var none = $"No {work} of {filter.Name} matches and accepts this action.{kept}";
            yield return new(WorkOutput.ToNode(result), [Output.LineOf(none)]);
            yield break;
        }

        if (onlyCounts)
        {
            yield return new(WorkOutput.ToNode(result), []);
            var effect = isDeletion ? $"permanently delete {Count(result.Matched)}" : $"run {Count(result.Matched)} now, however distant";
            throw new CommandFailedException($"This command would {effect}. Repeat it with --yes to confirm.{kept}");
        }

        var verb = action switch { BackgroundAction.RunNow => "Released", BackgroundAction.Retry => "Retried", _ => "Deleted" };
        var skipped = result.Skipped == 0 ? "" : $" Skipped {WorkOutput.Format(result.Skipped)} that had begun to run, or had changed.";
        var more = result.HasMore ? " The command stopped early. Repeat it for the remaining items." : "";
        var advice = isDeletion && result.Skipped > 0 ? " Pause the work, and repeat the command until nothing matches." : "";
        yield return new(WorkOutput.ToNode(result), [Output.LineOf($"{verb} {Count(result.Changed)}.{skipped}{advice}{more}{kept}")]);
        if (result.Failed > 0)
        {
            var summary = $"Failed to change {Count(result.Failed)}.";
            throw new CommandFailedException($"{summary} The first errors:\n{string.Join('\n', result.Errors)}") { Audited = summary };
        }

        string Count(long count) => $"{CommandProgress.FormatCount(count, work)} of {filter.Name}";
    }
}
