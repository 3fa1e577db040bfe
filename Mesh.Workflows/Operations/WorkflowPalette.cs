using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Mesh.Administration;
using Mesh.Inspection;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Workflows;

/// <summary>The commands of <c>pbm workflows</c>.</summary>
internal static class WorkflowPalette
{
    private const int MaxCount = 1_000;
    private const int MaxLimitUsers = 200;

    private static readonly ArgumentDefinition Service = StoreAccess.Service("the name of the workflow");
    private static readonly ArgumentDefinition Key = ArgumentDefinition.Positional("key", "the key of the instance");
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
        Command(
            "cancel",
            "Cancels an instance, whose code can then compensate.",
            [Service, Key],
            (operations, context) => ChangeAsync(context, operations.CancelAsync)),
        Command(
            "resume",
            "Lets a blocked instance try again now.",
            [Service, Key],
            (operations, context) => ChangeAsync(context, operations.ResumeAsync)),
        Command(
            "terminate",
            "Ends an instance without running its code. Nothing is compensated, and this cannot be undone.",
            [Service, Key, ArgumentDefinition.Switch("reason", "the reason, which callers can see in the status", null, "--reason")],
            (operations, context) => ChangeAsync(
                context, (service, key, token) => operations.TerminateAsync(service, key, context.Arguments.Value("reason"), token))),
        Command(
            "retry",
            "Continues a failed instance from its failed steps, unless it has compensated.",
            [Service, Key],
            (operations, context) => ChangeAsync(context, operations.RetryAsync)),
        Command(
            "delete",
            "Deletes an instance that has ended, so that its key can be started again. This cannot be undone.",
            [Service, Key],
            DeleteAsync),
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
        var (phase, prefix, count) = (ParsePhase(arguments.Value("phase")), arguments.Value("prefix"), arguments.CountOf(MaxCount));
        if (arguments.Has("retrying") && phase is not (null or WorkflowPhase.Running))
        {
            throw new CommandFailedException("--retrying shows only running instances. Leave --phase out.");
        }

        var page = arguments.Has("retrying")
            ? operations.ListRetryingAsync(service, prefix, count, arguments.Value("after"), context.Cancellation)
            : operations.ListAsync(service, phase, prefix, count, arguments.Value("after"), context.Cancellation);
        return WorkflowOutput.DescribePage(service, await page.ConfigureAwait(false));
    }

    private static async Task<Output> DeleteAsync(WorkflowOperations operations, CommandContext context)
    {
        var (service, key) = (context.Arguments.Required("service"), context.Arguments.Required("key"));
        ThrowIfMissing(service, key, await operations.GetStatusAsync(service, key, context.Cancellation).ConfigureAwait(false));
        await operations.DeleteAsync(service, key, context.Cancellation).ConfigureAwait(false);
        return WorkflowOutput.DescribeDeletion(service, key);
    }

    private static async Task<Output> ShowLimitsAsync(WorkflowOperations operations, CommandContext context)
    {
        if (context.Arguments.Value("limit") is { } name)
        {
            var count = context.Arguments.CountOf(MaxLimitUsers);
            return WorkflowOutput.DescribeLimit(await operations.GetLimitAsync(name, count, context.Cancellation).ConfigureAwait(false));
        }

        var limits = operations.Limits.Select(limit => operations.GetLimitAsync(limit, count: 0, context.Cancellation));
        return WorkflowOutput.DescribeLimits(await Task.WhenAll(limits).ConfigureAwait(false));
    }

    private static async Task<Output> ShowAsync(WorkflowOperations operations, CommandContext context)
    {
        var (service, key, count) = (context.Arguments.Required("service"), context.Arguments.Required("key"), context.Arguments.CountOf(MaxCount));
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
        return await ChangeAsync(context, operations.GetStatusAsync).ConfigureAwait(false);
    }

    private static async Task<Output> ChangeAsync(CommandContext context, Func<string, string, CancellationToken, Task<WorkflowStatus<JsonElement?>>> change)
    {
        var (service, key) = (context.Arguments.Required("service"), context.Arguments.Required("key"));
        return WorkflowOutput.DescribeStatus(ThrowIfMissing(service, key, await change(service, key, context.Cancellation).ConfigureAwait(false)));
    }

    private static WorkflowStatus<JsonElement?> ThrowIfMissing(string service, string key, WorkflowStatus<JsonElement?> status) =>
        status.Phase != WorkflowPhase.NotStarted
            ? status
            : throw new CommandFailedException($"The workflow instance {service}/{key} does not exist. It was never started, or was deleted after it had ended.");

    private static WorkflowPhase? ParsePhase(string? text)
    {
        if (text is null)
        {
            return null;
        }

        return Array.FindIndex(Phases, phase => text.Equals($"{phase}", StringComparison.OrdinalIgnoreCase)) is var index and >= 0
            ? Phases[index]
            : throw new CommandFailedException($"--phase is \"{text}\"; it must be one of these: {string.Join(", ", Phases).ToLowerInvariant()}.");
    }
}
