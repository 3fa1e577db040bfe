using Microsoft.Extensions.Logging;

namespace Mesh.Membership;

/// <summary>Log events about changes of the voters.</summary>
internal static partial class VoterLog
{
    [LoggerMessage(
        1304,
        LogLevel.Information,
        "The voters have changed to {Voters} (voter list {Number}). The previous voters were {Former}. No action is needed.")]
    public static partial void VotersChanged(this ILogger log, string voters, long number, string former);

    [LoggerMessage(
        1305,
        LogLevel.Warning,
        "Failed to save the new list of voters, so this node may not know the voters after a restart: {Fault}")]
    public static partial void VotersUnstored(this ILogger log, string fault);

    [LoggerMessage(
        1306,
        LogLevel.Information,
        "Using the saved voters {Voters} (voter list {Number}). mesh.node.seeds is used only to find the cluster. No action is needed.")]
    public static partial void VotersKnown(this ILogger log, string voters, long number);
}
