using Microsoft.Extensions.Logging;

namespace Mesh.Configuration;

/// <summary>The logging settings (<c>mesh.log</c>).</summary>
/// <param name="Kept">The number of log lines that the node keeps in memory, from 0 to 100,000.</param>
/// <param name="IsJson">Whether the node writes its log as JSON objects instead of plain text.</param>
internal sealed record LogOptions(int Kept, bool IsJson)
{
    /// <summary>The minimum level of the events that the node logs.</summary>
    public LogLevel Level { get; init; } = LogLevel.Information;
}
