using Mesh.Configuration;
using Microsoft.Extensions.Logging;

namespace Mesh.Membership;

/// <summary>Log events about a node's lease: 1300 to 1399 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class LeaseLog
{
    [LoggerMessage(
        1300,
        LogLevel.Information,
        "Quorum reached: {Answering} of {Voters} voters respond. This node has a lease, and can run requests to stateful services. "
        + "No action is needed.")]
    public static partial void LeaseHeld(this ILogger log, int answering, int voters);

    [LoggerMessage(
        1301,
        LogLevel.Warning,
        "Quorum lost: {Answering} of {Voters} voters respond, so this node has lost its lease. Not responding: {Silent}. "
        + "Requests to stateful services are suspended. Start those voters, or repair the network. "
        + "The node exits with code 70 unless the quorum returns within {ExitAfter}.")]
    public static partial void LeaseLost(this ILogger log, int answering, int voters, string silent, TimeSpan exitAfter);

    [LoggerMessage(
        1302,
        LogLevel.Warning,
        "Voter {Voter} has been missing {Since}. {Answering} of {Voters} voters respond, and a quorum needs {Majority}. {Advice}")]
    public static partial void VoterMissing(
        this ILogger log, HostPort voter, string since, int answering, int voters, int majority, string advice);

    [LoggerMessage(1303, LogLevel.Information, "Voter {Voter} is responding again. No action is needed.")]
    public static partial void VoterBack(this ILogger log, HostPort voter);
}
