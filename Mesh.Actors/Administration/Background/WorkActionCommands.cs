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

    public static CommandDefinition Retry { get; } = Create(BackgroundAction.Retry, "Retries the failed messages and jobs that match.");

    public static CommandDefinition Delete { get; } =
        Create(BackgroundAction.Delete, "Permanently deletes the work that matches. Nothing is compensated.");

    private static CommandDefinition Create(BackgroundAction action, string description)
    {
        ArgumentDefinition[] state =
            action == BackgroundAction.Retry ? [] : [WorkArguments.CreateState(BackgroundChanger.GetStates(action))];
        var option = action == BackgroundAction.Delete
            ? ArgumentDefinition.FlagOf("yes", "confirm the deletion; without this flag, the command only counts", "-y", "--yes")
            : ArgumentDefinition.Switch(CommandPacer.Argument, "change at most this many items per second", null, "--rate");
        return new(
            EnumNames.Of(action),
            description,
            [WorkArguments.Name, .. state, .. WorkArguments.Filters, option],
            context => RunAsync(context, action).ExplainFailuresAsync())
        { ReportsProgress = true };
    }

    private static async IAsyncEnumerable<Output> RunAsync(CommandContext context, BackgroundAction action)
    {
        StoreAccess.GetStore(context);
        var clock = context.Services.GetRequiredService<NodeContext>().RequestClock;
        var filter = WorkArguments.Parse(context.Arguments, hasState: action != BackgroundAction.Retry);
        var isDeletion = action == BackgroundAction.Delete;
        var onlyCounts = isDeletion && !context.Arguments.Has("yes");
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
        if (result.Matched == 0)
        {
            yield return new(WorkOutput.ToNode(result), [Output.LineOf($"No {work} of {filter.Name} matches and accepts this action.")]);
            yield break;
        }

        if (onlyCounts)
        {
            yield return new(WorkOutput.ToNode(result), []);
            throw new CommandFailedException(
                $"This command would permanently delete {Count(result.Matched)}. Repeat it with --yes to confirm.");
        }

        var verb = action switch { BackgroundAction.RunNow => "Released", BackgroundAction.Retry => "Retried", _ => "Deleted" };
        var skipped = result.Skipped == 0 ? "" : $" Skipped {WorkOutput.Format(result.Skipped)} that had begun to run, or had changed.";
        var more = result.HasMore ? " The command stopped early. Repeat it for the remaining items." : "";
        yield return new(WorkOutput.ToNode(result), [Output.LineOf($"{verb} {Count(result.Changed)}.{skipped}{more}")]);
        if (result.Failed > 0)
        {
            var summary = $"Failed to change {Count(result.Failed)}.";
            throw new CommandFailedException($"{summary} The first errors:\n{string.Join('\n', result.Errors)}") { Audited = summary };
        }

        string Count(long count) => $"{CommandProgress.FormatCount(count, work)} of {filter.Name}";
    }
}
