using Microsoft.Extensions.Logging;

namespace Mesh.Keys;

/// <summary>Log events about contracts and types that have changed.</summary>
internal static partial class VersioningLog
{
    [LoggerMessage(
        2360,
        LogLevel.Warning,
        "Arguments of another version were ignored: {Method} of '{Service}' runs for key '{Key}' with default values. {Differences} "
        + "If a member was renamed, restore its JSON name with [JsonPropertyName]")]
    public static partial void ArgumentsReplaced(this ILogger log, string method, string service, string key, string differences);

    [LoggerMessage(
        2367,
        LogLevel.Warning,
        "Restart required: hot reload changed the members of {Type}. Until the application restarts, services refuse calls that may "
        + "change something, and results omit the new members")]
    public static partial void RestartRequired(this ILogger log, string type);

    [LoggerMessage(
        2374,
        LogLevel.Warning,
        "Unknown member ignored: {Method} of '{Service}' runs for key '{Key}' without the stored value '{Member}', because this version of "
        + "the argument's type has no such member. Deploy a new member to all nodes before you send it. If you have removed it, no action is needed.")]
    public static partial void MemberIgnored(this ILogger log, string method, string service, string key, string member);
}
