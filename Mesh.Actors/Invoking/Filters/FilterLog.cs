using Microsoft.Extensions.Logging;

namespace Mesh.Invoking;

/// <summary>Log events about filters and authorization: 2600 to 2619 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class FilterLog
{
    [LoggerMessage(
        2600,
        LogLevel.Error,
        "Forbidden message parked: message {Number} to '{Service}' ({Method}, key '{Key}') is not retried, and does not block later "
        + "messages. Remove it with \"pbm state drop\", or allow it and run \"pbm state retry\". Cause: {Why}")]
    public static partial void MessageForbidden(this ILogger log, long number, string service, string method, string key, string why);

    [LoggerMessage(
        2601,
        LogLevel.Warning,
        "Authentication scheme not checked: a policy of '{Service}' requires the scheme {Schemes}, but the user's authentication type "
        + "'{AuthenticationType}' does not show the scheme. Set the authentication type to the scheme's name, and then set "
        + "RequireKnownScheme in AddAuthorization.")]
    public static partial void SchemeNotChecked(this ILogger log, string service, string schemes, string? authenticationType);
}
