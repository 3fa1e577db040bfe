using Mesh.Administration;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging.Console;

namespace Mesh.Node.Startup;

/// <summary>The log of the process: one line per entry on standard output, for people or for programs.</summary>
internal static class NodeLog
{
    private const string AkkaLevel = "akka.loglevel";
    private const string AspNetCore = "Microsoft";
    private const int MaxWaitingLines = 20_000;

    /// <summary>
    /// Adds the log, with events of <c>mesh.log.level</c> and above, which can change while the node runs. Akka.NET logs only its warnings,
    /// unless the deployment sets <c>akka.loglevel</c>.
    /// </summary>
    internal static void AddNodeLog(this ILoggingBuilder logging, NodePlan plan)
    {
        var (configured, akka) = (plan.Options.Log.Level, LevelOfAkka(plan.Config.GetString(AkkaLevel)));
        logging.Services.TryAddSingleton<LogLevels>();
        logging.Services.AddOptions<LoggerFilterOptions>()
            .Configure<LogLevels>((filters, levels) => Filter(filters, levels.Least ?? configured, akka))

            // The log that is kept for pbm has a filter of its own for this category. The last one for a category counts.
            .PostConfigure<LogLevels>((filters, levels) => filters.Rules.Add(new LoggerFilterRule(
                typeof(LogBuffer).FullName, AspNetCore, Higher(LogLevel.Warning, levels.Least ?? configured), filter: null)));
        logging.AddConsole(console =>
        {
            console.FormatterName = plan.Options.Log.IsJson ? JsonLogFormatter.FormatterName : NodeLogFormatter.FormatterName;

            // An output that nobody reads must not hold up the threads that log: they answer requests, and pings.
            (console.MaxQueueLength, console.QueueFullMode) = (MaxWaitingLines, ConsoleLoggerQueueFullMode.DropWrite);
        });
        logging.AddConsoleFormatter<NodeLogFormatter, ConsoleFormatterOptions>();
        logging.AddConsoleFormatter<JsonLogFormatter, ConsoleFormatterOptions>();
        logging.Services.AddSingleton(plan);
    }

    private static void Filter(LoggerFilterOptions filters, LogLevel level, LogLevel akka)
    {
        filters.MinLevel = level;
        filters.AddFilter(Audit.Category, LogLevel.Information);
        filters.AddFilter(AspNetCore, Higher(LogLevel.Warning, level));

        // No entry of it would pass the filter above, yet for each request it would create a scope and an activity.
        filters.AddFilter("Microsoft.AspNetCore.Hosting.Diagnostics", LogLevel.None);

        // It logs each request, and a stack for each that fails: Mesh's own event has the cause, once for many of them.
        filters.AddFilter("Yarp", level == LogLevel.Debug ? LogLevel.Warning : LogLevel.Error);
        filters.AddFilter("Akka", level > LogLevel.Information ? Higher(akka, level) : akka);
    }

    internal static LogLevel LevelOfAkka(string? level) => level?.ToUpperInvariant() switch
    {
        "DEBUG" => LogLevel.Debug,
        "INFO" => LogLevel.Information,
        "ERROR" => LogLevel.Error,
        "OFF" => LogLevel.None,
        _ => LogLevel.Warning,
    };

    private static LogLevel Higher(LogLevel one, LogLevel other) => one > other ? one : other;
}
