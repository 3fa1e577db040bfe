using Microsoft.Extensions.Logging;

namespace Mesh.Administration;

/// <summary>Log events about operators' changes of background work.</summary>
internal static partial class BackgroundWorkLog
{
    [LoggerMessage(2870, LogLevel.Information, "Background work changed: {Action} was applied to {Count} {State} items of '{Name}'.")]
    public static partial void BackgroundWorkChanged(this ILogger log, string action, long count, string state, string name);

    [LoggerMessage(
        2871, LogLevel.Warning, "Failed to count background work. Its metrics are missing until a count succeeds. Cause: {Why}")]
    public static partial void BackgroundCountFailed(this ILogger log, string why);

    [LoggerMessage(3410, LogLevel.Information, "Job canceled: an operator or the application has ended the job {Key} of {Service}.")]
    public static partial void JobCanceled(this ILogger log, string key, string service);
}
