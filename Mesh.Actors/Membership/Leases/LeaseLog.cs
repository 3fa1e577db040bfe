using Mesh.Configuration;
using Microsoft.Extensions.Logging;

namespace Mesh.Membership;

/// <summary>Log events about a node's lease: 1300 to 1399 of <c>docs/logs.md</c>.</summary>
internal static partial class LeaseLog
{
    [LoggerMessage(1300, LogLevel.Information, "This node has a lease: {Answering} of {Voters} voters answer")]
    public static partial void LeaseHeld(this ILogger log, int answering, int voters);

    [LoggerMessage(
        1301,
        LogLevel.Warning,
        "This node has lost its lease: {Answering} of {Voters} voters answer; silent: {Silent}. It starts no strict work, "
        + "and ends if it gets none within {ExitAfter}")]
    public static partial void LeaseLost(this ILogger log, int answering, int voters, string silent, TimeSpan exitAfter);

    [LoggerMessage(
        1302,
        LogLevel.Warning,
        "Voter {Voter} has been missing {Since}; {Answering} of {Voters} voters answer, and {Majority} are needed. {Advice}")]
    public static partial void VoterMissing(
        this ILogger log, HostPort voter, string since, int answering, int voters, int majority, string advice);

    [LoggerMessage(1303, LogLevel.Information, "Voter {Voter} answers again")]
    public static partial void VoterBack(this ILogger log, HostPort voter);

    [LoggerMessage(1304, LogLevel.Information, "The voters are {Voters} (list {Number}); they were {Former}")]
    public static partial void VotersChanged(this ILogger log, string voters, long number, string former);

    [LoggerMessage(1305, LogLevel.Warning, "The voters have changed, and this node can't store that: {Fault}")]
    public static partial void VotersUnstored(this ILogger log, string fault);

    [LoggerMessage(
        1306,
        LogLevel.Information,
        "The voters are {Voters} (list {Number}), as this node has stored; mesh.node.seeds only says whom to ask for a cluster")]
    public static partial void VotersKnown(this ILogger log, string voters, long number);
}
