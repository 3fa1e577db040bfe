using Mesh.Administration;
using Mesh.Telemetry;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;

namespace Mesh.Node.Startup;

/// <summary>
/// The log for people: time (UTC), level, node, source, event id and message on one line; line breaks become spaces.
/// </summary>
internal sealed class NodeLogFormatter(NodePlan plan, TimeProvider clock, LogLevels? levels = null) : ConsoleFormatter(FormatterName)
{
    internal const string FormatterName = "mesh";

    private readonly LogLineFactory _lines = new(clock);

    public override void Write<TState>(in LogEntry<TState> entry, IExternalScopeProvider? scopeProvider, TextWriter textWriter)
    {
        var text = entry.Formatter(entry.State, entry.Exception);
        var isShown = plan.Terminal?.ShouldShow(plan.Name, entry.LogLevel, entry.Category, entry.EventId, text) ?? true;
        var hasTemporaryLevel = levels is { Changes.IsEmpty: false };
        if (!isShown && !hasTemporaryLevel)
        {
            return;
        }

        var message = RequestLogScope.AppendTo(text, scopeProvider);
        if (_lines.Of(entry.LogLevel, entry.Category, message, entry.Exception, entry.EventId) is { } line)
        {
            textWriter.WriteLine(line.Of(plan.Name));
        }
    }
}
