using Microsoft.Extensions.Logging;

namespace Mesh.Administration;

/// <summary>Log events about changed log levels.</summary>
internal static partial class LogLevelLog
{
    [LoggerMessage(1805, LogLevel.Information, "Temporary log level expired for {Source}. The configured level applies again.")]
    public static partial void LogLevelBack(this ILogger log, string source);
}
