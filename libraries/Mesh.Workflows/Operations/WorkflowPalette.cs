using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Mesh.Administration;
using Mesh.Inspection;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Workflows;

/// <summary>The commands of <c>pbm workflows</c>.</summary>
internal static class WorkflowPalette
{
    private const int MaxCount = 1_000;
    private const int MaxLimitUsers = 200;

    private static readonly ArgumentDefinition Service = StoreAccess.Service("the name of the workflow");
    private static readonly ArgumentDefinition Key = ArgumentDefinition.Positional("key", "the key of the instance");
    private static readonly ArgumentDefinition Yes = ArgumentDefinition.FlagOf(
        "yes", "confirm --all; without this flag, the command only counts the instances", "-y", "--yes");

    private static readonly WorkflowPhase[] Phases = [.. Enum.GetValues<WorkflowPhase>().Except([WorkflowPhase.NotStarted])];

    public static Palette Create() => new("workflows", "Inspects and manages workflow instances.",
    [
        Command(
            "list",
            "Lists the instances of a workflow, newest first. Without a workflow, counts the instances of each by phase.",
            [
                Service with { Mandatory = false },
                ArgumentDefinition.Switch("phase", "show only instances in this phase, such as running or blocked", null, "--phase"),
                ArgumentDefinition.FlagOf("retrying", "show only running instances with a step that is being retried", "--retrying"),
                ArgumentDefinition.Switch("prefix", "show only keys that start with this text", null, "--prefix"),
                ArgumentDefinition.Switch("count", $"the maximum number of instances to show, from 1 to {MaxCount}", "50", "-n", "--count"),
                ArgumentDefinition.Switch("after", "the continuation token that the previous page has printed", null, "--after"),
            ],
            (operations, context) => context.Arguments.Value("service") is null ? CountAsync(operations, context) : ListAsync(operations, context)),
        Command(
            "show",
            "Shows the status and the history of an instance.",
            [
                Service,
                Key,
                ArgumentDefinition.Switch("count", $"the maximum number of events to show, from 1 to {MaxCount}", "100", "-n", "--count"),
                ArgumentDefinition.Switch("after", "show only events after the one with this number", "0", "--after"),
            ],
            ShowAsync),
        Command(
            "start",
            "Starts an instance.",
            [Service, Key, ArgumentDefinition.Positional("input", "the input as JSON")],
            (operations, context) => SendAsync(operations, context, signal: null, "input")),
        Command(
            "signal",
            "Sends a signal to an instance.",
            [Service, Key, ArgumentDefinition.Positional("method", "the signal's method"), ArgumentDefinition.Positional("value", "the value as JSON")],
            (operations, context) => SendAsync(operations, context, context.Arguments.Required("method"), "value")),
        ChangeCommand(
            InstanceAction.Cancel,
            "Cancels an instance, whose code can then compensate.",
            (operations, _) => async (service, key, token) => (await operations.CancelAsync(service, key, token).ConfigureAwait(false)).Status),
        ChangeCommand(InstanceAction.Resume, "Lets a blocked instance try again now.", (operations, _) => operations.ResumeAsync),
        ChangeCommand(
            InstanceAction.Terminate,
            "Ends an instance without running its code. Nothing is compensated, and this cannot be undone.",
            (operations, arguments) => (service, key, token) => operations.TerminateAsync(service, key, arguments.Value("reason"), token),
            ArgumentDefinition.Switch("reason", "the reason, which callers can see in the status", null, "--reason")),
        ChangeCommand(
            InstanceAction.Retry,
            "Continues a failed instance from its failed steps, unless it has compensated. With --retrying, repeats failed steps now.",
            (operations, arguments) => arguments.Has("retrying") ? operations.RetryStepsAsync : operations.RetryAsync),
        ChangeCommand(
            InstanceAction.Delete,
            "Deletes an instance that has ended, so that its key can be started again. This cannot be undone.",
            (operations, _) => operations.DeleteAsync),
        Command(
            "limits",
            "Shows the steps that hold a slot of a limit, and those that wait. Without a limit, counts them for each.",
            [
                ArgumentDefinition.Positional("limit", "the name of the limit") with { Mandatory = false },
                ArgumentDefinition.Switch(
                    "count", $"the maximum number of holders and of waiters, from 1 to {MaxLimitUsers}", "50", "-n", "--count"),
            ],
            ShowLimitsAsync),
    ]);

    private static CommandDefinition Command(
        string name, string description, ImmutableArray<ArgumentDefinition> arguments, Func<WorkflowOperations, CommandContext, Task<Output>> run)
    {
        return new(name, description, arguments, RunAsync);

        async IAsyncEnumerable<Output> RunAsync(CommandContext context)
        {
            yield return await context.UseStoreAsync(_ => run(context.Services.GetRequiredService<WorkflowOperations>(), context)).ConfigureAwait(false);
        }
    }

    /// <summary>Defines a command that changes one instance, or with <c>--all</c> each instance that matches a filter.</summary>
    private static CommandDefinition ChangeCommand(
        InstanceAction action,
        string description,
        Func<WorkflowOperations, CommandArguments, InstanceChange> getChange,
        params ArgumentDefinition[] options)
    {
        var all = ArgumentDefinition.FlagOf(
            "all", $"instead of KEY: all instances that match ({InstanceFilter.Format(action.Phases)})", "--all");
        ImmutableArray<ArgumentDefinition> arguments =
            [Service, Key with { Mandatory = false, Alternative = all.Name }, .. options, all, .. InstanceFilter.GetArguments(action)];
        return new(action.Verb, description, action.IsDestructive ? arguments.Add(Yes) : arguments, Run) { ReportsProgress = true };

        IAsyncEnumerable<Output> Run(CommandContext context)
        {
            StoreAccess.GetStore(context);
            var operations = context.Services.GetRequiredService<WorkflowOperations>();
            var change = getChange(operations, context.Arguments);
            if (context.Arguments.Has("key"))
            {
                return ChangeOneAsync(context, action, change).ExplainFailuresAsync();
            }

            var clock = context.Services.GetRequiredService<NodeContext>().RequestClock;
            var filter = InstanceFilter.Parse(context.Arguments, action);
            var pacer = action.IsDestructive ? null : CommandPacer.Parse(context.Arguments, clock);
            return new BulkInstanceCommand(operations, action, filter, change, clock) { Pacer = pacer }
                .RunAsync(isConfirmed: !action.IsDestructive || context.Arguments.Has("yes"), context.Cancellation)
                .ExplainFailuresAsync();
        }
    }

    private static async Task<Output> CountAsync(WorkflowOperations operations, CommandContext context)
    {
        if ((context.Arguments.Value("phase") ?? context.Arguments.Value("prefix") ?? context.Arguments.Value("after")) is not null
            || context.Arguments.Has("retrying"))
        {
            throw new CommandFailedException(
                $"--phase, --retrying, --prefix and --after need a workflow. Name one of these: {string.Join(", ", operations.Services)}.");
        }

        var counts = new List<(string, long[])>();
        foreach (var service in operations.Services)
        {
            counts.Add((service, await Task.WhenAll(Phases.Select(phase => operations.CountAsync(service, phase, context.Cancellation))).ConfigureAwait(false)));
        }

        return WorkflowOutput.DescribeCounts(Phases, counts);
    }

    private static async Task<Output> ListAsync(WorkflowOperations operations, CommandContext context)
    {
        var (arguments, service) = (context.Arguments, context.Arguments.Required("service"));
        var phase = InstanceFilter.ParsePhase(arguments.Value("phase"), Phases);
        var (prefix, count) = (arguments.Value("prefix"), arguments.ParseCount(MaxCount));
        if (arguments.Has("retrying") && phase is not (null or WorkflowPhase.Running))
        {
            throw new CommandFailedException("--retrying shows only running instances. Leave --phase out.");
        }

        var page = arguments.Has("retrying")
            ? operations.ListRetryingAsync(service, prefix, count, arguments.Value("after"), context.Cancellation)
            : operations.ListAsync(service, phase, prefix, count, arguments.Value("after"), context.Cancellation);
        return WorkflowOutput.DescribePage(service, await page.ConfigureAwait(false));
    }

    private static async Task<Output> ShowLimitsAsync(WorkflowOperations operations, CommandContext context)
    {
        if (context.Arguments.Value("limit") is { } name)
        {
            var count = context.Arguments.ParseCount(MaxLimitUsers);
            return WorkflowOutput.DescribeLimit(await operations.GetLimitAsync(name, count, context.Cancellation).ConfigureAwait(false));
        }

        var limits = operations.Limits.Select(limit => operations.GetLimitAsync(limit, count: 0, context.Cancellation));
        return WorkflowOutput.DescribeLimits(await Task.WhenAll(limits).ConfigureAwait(false));
    }

    private static async Task<Output> ShowAsync(WorkflowOperations operations, CommandContext context)
    {
        var (service, key, count) =
            (context.Arguments.Required("service"), context.Arguments.Required("key"), context.Arguments.ParseCount(MaxCount));
        if (!long.TryParse(context.Arguments.Required("after"), NumberStyles.None, CultureInfo.InvariantCulture, out var after))
        {
            throw new CommandFailedException($"--after is \"{context.Arguments.Required("after")}\"; it must be the number of an event.");
        }

        var status = ThrowIfMissing(service, key, await operations.GetStatusAsync(service, key, context.Cancellation).ConfigureAwait(false));
        var events = await operations.GetHistoryAsync(service, key, after, count, context.Cancellation).ConfigureAwait(false);
        var hasMore = events.Count > 0
            && (await operations.GetHistoryAsync(service, key, events[^1].Number, 1, context.Cancellation).ConfigureAwait(false)).Count > 0;
        return WorkflowOutput.DescribeInstance(status, events, hasMore);
    }

    private static async Task<Output> SendAsync(WorkflowOperations operations, CommandContext context, string? signal, string argument)
    {
        JsonElement value;
        try
        {
            value = JsonElement.Parse(context.Arguments.Required(argument));
        }
        catch (JsonException exception)
        {
            throw new CommandFailedException(
                $"The {argument} is not valid JSON: {exception.Message.Split(" LineNumber:")[0]} Put it in single quotes, such as '{{\"sku\":\"tea\"}}'.");
        }

        var (service, key) = (context.Arguments.Required("service"), context.Arguments.Required("key"));
        var sending = signal is null
            ? operations.StartAsync(service, key, value, context.Cancellation)
            : operations.SignalAsync(service, key, signal, value, context.Cancellation);
        await sending.ConfigureAwait(false);
        var status = await operations.GetStatusAsync(service, key, context.Cancellation).ConfigureAwait(false);
        return WorkflowOutput.DescribeStatus(ThrowIfMissing(service, key, status));
    }

    private static async IAsyncEnumerable<Output> ChangeOneAsync(CommandContext context, InstanceAction action, InstanceChange change)
    {
        var service = context.Arguments.Required("service");
        var key = context.Arguments.Required("key");
        if (context.Arguments.Has("all") || InstanceFilter.GetArguments(action).Any(filter => context.Arguments.Has(filter.Name)))
        {
            // The client passes an option that the command does not have as its key.
            throw new CommandFailedException(key.StartsWith("--", StringComparison.Ordinal)
                ? $"Unknown option \"{key}\". Nothing was changed. Run \"pbm help workflows {action.Verb}\" to list the options."
                : "KEY cannot be combined with --all or a filter, or with --rate. Nothing was changed.");
        }

        var status = ThrowIfMissing(service, key, await change(service, key, context.Cancellation).ConfigureAwait(false));
        yield return action == InstanceAction.Delete
            ? WorkflowOutput.DescribeDeletion(service, key)
            : WorkflowOutput.DescribeStatus(status);
    }

    private static WorkflowStatus<JsonElement?> ThrowIfMissing(string service, string key, WorkflowStatus<JsonElement?> status) =>
        status.Phase != WorkflowPhase.NotStarted
            ? status
            : throw new CommandFailedException(WorkflowErrors.DescribeMissing(service, key));
}
