using System.Globalization;
using System.Text.Json.Nodes;
using Mesh.Inspection;
using Mesh.Primitives;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>background pause</c>, <c>resume</c> and <c>limit</c>.</summary>
internal static class PauseCommands
{
    private static readonly ArgumentDefinition[] TargetArguments =
    [
        StoreAccess.Service("the name of a service or a workflow") with { Mandatory = false },
        ArgumentDefinition.Switch("limit", "the name of a limit, instead of a service", null, "--limit"),
        ArgumentDefinition.Switch("partition", "one partition of that limit, such as a tenant", null, "--partition"),
        ArgumentDefinition.Switch("schedule", "the name of a schedule, instead of a service", null, "--schedule"),
    ];

    private static readonly ArgumentDefinition ReasonArgument =
        ArgumentDefinition.Switch("reason", "a note for other operators", null, "--reason");

    public static CommandDefinition Pause { get; } = new(
        "pause",
        "Stops the background work of a service, a workflow, a limit or a schedule from beginning.",
        [
            .. TargetArguments,
            ArgumentDefinition.Switch("for", "the duration, such as 30m (default: until the work is resumed)", null, "--for"),
            ReasonArgument,
        ],
        context => PauseAsync(context).ExplainFailuresAsync());

    public static CommandDefinition Resume { get; } =
        new("resume", "Ends a pause.", [.. TargetArguments], context => ResumeAsync(context).ExplainFailuresAsync());

    public static CommandDefinition Limit { get; } = new(
        "limit",
        "Changes the size of a limit until you reset it.",
        [
            ArgumentDefinition.Positional("limit", "the name of the limit"),
            ArgumentDefinition.Switch("concurrency", "the number of steps that can run at a time", null, "--concurrency"),
            ArgumentDefinition.Switch("per-partition", "the number of steps of one partition that can run at a time", null, "--per-partition"),
            ArgumentDefinition.Switch("rate", "the number of attempts in a period, such as 100/1m", null, "--rate"),
            ReasonArgument,
            ArgumentDefinition.FlagOf("reset", "use the settings in the application's code again", "--reset"),
        ],
        context => ChangeLimitAsync(context).ExplainFailuresAsync());

    private static async IAsyncEnumerable<Output> PauseAsync(CommandContext context)
    {
        var target = ParseTarget(context.Arguments);
        var change = await GetBackground(context).PauseAsync(
            target, ParseDuration(context.Arguments.Value("for")), context.Arguments.Value("reason"), context.Client, CancellationToken.None);
        var end = change.Pause?.EndText;
        var headline = change.IsChanged ? $"Paused {target} until {end}." : $"Nothing was changed: {target} is already paused until {end}.";
        yield return Describe(change, headline, target.Kind == PauseTargetKind.Schedule ? null : $"Still running: {change.Running}.");
    }

    private static async IAsyncEnumerable<Output> ResumeAsync(CommandContext context)
    {
        var target = ParseTarget(context.Arguments);
        var change = await GetBackground(context).ResumeAsync(target, context.Client, CancellationToken.None);
        yield return Describe(
            change, change.IsChanged ? $"Resumed {target}." : $"Nothing was changed: {target} is not paused. Run \"pbm background list\".");
    }

    private static async IAsyncEnumerable<Output> ChangeLimitAsync(CommandContext context)
    {
        var arguments = context.Arguments;
        var target = CreateTarget(() => PauseTarget.Limit(arguments.Required("limit")));
        var size = ParseSize(arguments);
        if (arguments.Has("reset"))
        {
            var reset = size == new LimitSize()
                ? await GetBackground(context).ResetLimitAsync(target.Name, context.Client, CancellationToken.None)
                : throw new CommandFailedException("--reset cannot be combined with --concurrency, --per-partition or --rate.");
            yield return Describe(reset, reset.IsChanged ? $"Reset {target}." : $"Nothing was changed: {target} has no changed settings.");
            yield break;
        }

        var change = size.Validate() is { } error
            ? throw new CommandFailedException($"Cannot change {target}: {error}.")
            : await GetBackground(context).ChangeLimitAsync(target.Name, size, arguments.Value("reason"), context.Client, CancellationToken.None);
        yield return Describe(change, $"Changed {target} to {size.Describe()}, until you reset it.", $"Running: {change.Running}.");
    }

    private static IMeshBackground GetBackground(CommandContext context) =>
        context.Services.GetService<IMeshBackground>() ?? throw new CommandFailedException("This node has no background work.");

    private static PauseTarget ParseTarget(CommandArguments arguments) => CreateTarget(() =>
        (arguments.Value("service"), arguments.Value("limit"), arguments.Value("partition"), arguments.Value("schedule")) switch
        {
            ({ } service, null, null, null) => PauseTarget.Service(service),
            (null, { } limit, null, null) => PauseTarget.Limit(limit),
            (null, { } limit, { } partition, null) => PauseTarget.LimitPartition(limit, partition),
            (null, null, null, { } schedule) => PauseTarget.Schedule(schedule),
            _ => throw new CommandFailedException(
                "Give either the name of a service or a workflow, --limit with an optional --partition, or --schedule."),
        });

    private static PauseTarget CreateTarget(Func<PauseTarget> create)
    {
        try
        {
            return create();
        }
        catch (ArgumentException exception)
        {
            throw new CommandFailedException(exception.Message.Split(" (Parameter")[0]);
        }
    }

    private static TimeSpan? ParseDuration(string? text)
    {
        if (text is null)
        {
            return null;
        }

        return Quantity.Duration(text) is { } duration && duration > TimeSpan.Zero && duration <= PauseControl.MaxDuration
            ? duration
            : throw new CommandFailedException($"--for is \"{text}\"; it must be a duration of at most 365d, such as 30s, 10m or 2h.");
    }

    private static LimitSize ParseSize(CommandArguments arguments)
    {
        var size = new LimitSize
        {
            Concurrency = ParseCount("--concurrency", arguments.Value("concurrency")),
            ConcurrencyPerPartition = ParseCount("--per-partition", arguments.Value("per-partition")),
        };
        if (arguments.Value("rate") is not { } rate)
        {
            return size;
        }

        return rate.Split('/') is [var count, var period] && Quantity.Duration(period) is { } duration
            ? size with { RateCount = ParseCount("The count of --rate", count), RatePeriod = duration }
            : throw new CommandFailedException($"--rate is \"{rate}\"; it must be a count and a period, such as 100/1m.");
    }

    private static int? ParseCount(string label, string? text)
    {
        if (text is null)
        {
            return null;
        }

        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            ? count
            : throw new CommandFailedException($"{label} is \"{text}\"; it must be a whole number.");
    }

    private static Output Describe(BackgroundChange change, string headline, string? running = null)
    {
        var confirmed = $"Confirmed by {string.Join(", ", change.ConfirmedNodes.DefaultIfEmpty("no node"))}. {running}".TrimEnd();
        string[] unconfirmed = change.UnconfirmedNodes.Count == 0
            ? []
            : [$"Not confirmed by {string.Join(", ", change.UnconfirmedNodes)}. The change applies there as soon as the node reads its store."];
        return new(
            new JsonObject
            {
                ["changed"] = change.IsChanged,
                ["pause"] = change.Pause is { } pause ? PauseListCommand.CreateDocument(pause) : null,
                ["confirmed"] = CreateArray(change.ConfirmedNodes),
                ["unconfirmed"] = CreateArray(change.UnconfirmedNodes),
                ["running"] = change.Running,
                ["warnings"] = CreateArray(change.Warnings),
            },
            [
                Output.LineOf(headline),
                Output.LineOf(confirmed),
                .. unconfirmed.Concat(change.Warnings).Select(warning => Output.LineOf(new OutputSpan(warning, Tone.Doubtful))),
            ]);
    }

    private static JsonArray CreateArray(IEnumerable<string> values) => new([.. values.Select(value => JsonValue.Create(value))]);
}
