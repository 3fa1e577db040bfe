using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Mesh.Inspection;
using Mesh.Primitives;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.Administration;

/// <summary><c>log level</c>: changes for a time from which level on this node logs.</summary>
internal static partial class LogLevelCommand
{
    private const string Configured = "default";
    private static readonly TimeSpan MaxDuration = TimeSpan.FromDays(1);

    public static CommandDefinition Definition { get; } = new(
        "level",
        "Changes this node's log level temporarily. Without a level, lists the current changes.",
        [
            ArgumentDefinition.Positional("level", $"{LogFilterArguments.Wanted}; use {Configured} to restore the configured level") with
            {
                Mandatory = false,
                Hints = [.. LogFilterArguments.Levels, Configured],
            },
            ArgumentDefinition.Switch("source",
                "change only sources with this prefix, ignoring case (default: all sources)", null, "-s", "--source") with
            {
                Hints = ["Mesh"],
            },
            ArgumentDefinition.Switch("for", "the duration of the change, at most 24h", "10m", "--for"),
        ],
        Run);

    private static IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var source = SourceOf(context.Arguments.Value("source"));
        var levels = context.Services.GetRequiredService<TimedLogLevels>();
        if (context.Arguments.Value("level") is { } level)
        {
            Change(levels, source, level, context.Arguments.Required("for"));
        }

        var changes = context.Services.GetRequiredService<LogLevels>().Changes;
        return changes.IsEmpty
            ? Output.Lines(["This node uses its configured log levels."])
            : changes.Select(change => Of(change.Key, change.Value)).ToAsyncEnumerable();
    }

    private static void Change(TimedLogLevels levels, string source, string level, string duration)
    {
        if (level == Configured)
        {
            levels.Reset(source);
            return;
        }

        var least = LogFilterArguments.LevelOf("LEVEL", level);
        if (least < LogLevel.Warning && source.StartsWith(LogLineFactory.Akka, StringComparison.OrdinalIgnoreCase))
        {
            throw new CommandFailedException(
                $"-s is \"{source}\", but Akka.NET reads its log level only at startup. Set akka.loglevel and restart the node.");
        }

        var time = Quantity.Duration(duration) is { } given && given > TimeSpan.Zero && given <= MaxDuration
            ? given
            : throw new CommandFailedException($"--for is \"{duration}\"; it must be a duration of at most 24h, such as 30s, 10m or 2h.");
        if (!levels.TrySet(source, least, time))
        {
            throw new CommandFailedException(
                $"Cannot change the log level: the maximum of {TimedLogLevels.MaxSources} sources already have a temporary level. "
                + $"Run \"log level {Configured}\" to reset them.");
        }
    }

    private static string SourceOf(string? text) =>
        text is null ? LogLevels.AllSources
        : Source().IsMatch(text) ? text
        : throw new CommandFailedException($"-s is \"{text}\"; it must be 1 to 200 letters, digits and the characters . _ - + `");

    private static Output Of(string source, LogLevelChange change)
    {
        var level = change.Level.ToString().ToLowerInvariant();
        return new(
            new JsonObject
            {
                ["source"] = source == LogLevels.AllSources ? null : source,
                ["level"] = level,
                ["until"] = UtcText.Iso(change.Until),
            },
            [Output.LineOf(new OutputSpan(
                $"{(source == LogLevels.AllSources ? "All sources" : source)}: {level} and above, until {UtcText.Clock(change.Until)[..8]} UTC"))]);
    }

    [GeneratedRegex(@"^[\w.+`-]{1,200}\z")]
    private static partial Regex Source();
}
