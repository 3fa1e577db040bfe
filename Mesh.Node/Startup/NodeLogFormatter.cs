using Mesh.Telemetry;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;

namespace Mesh.Node.Startup;

/// <summary>
/// The log for people: time (UTC), level, node, source, event id and message on one line; line breaks become spaces.
/// </summary>
internal sealed class NodeLogFormatter(NodePlan plan, TimeProvider clock) : ConsoleFormatter(FormatterName)
{
    internal const string FormatterName = "mesh";

    private readonly LogLineFactory _lines = new(clock);

    public override void Write<TState>(in LogEntry<TState> entry, IExternalScopeProvider? scopeProvider, TextWriter textWriter)
    {
        var message = RequestLogScope.AppendTo(entry.Formatter(entry.State, entry.Exception), scopeProvider);
        if (_lines.Of(entry.LogLevel, entry.Category, message, entry.Exception, entry.EventId) is { } line)
        {
            textWriter.WriteLine(line.Of(plan.Name));
        }
    }
}
