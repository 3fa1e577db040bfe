using System.Net;
using Microsoft.Extensions.Logging;

namespace Mesh.Inspection;

/// <summary>Log events about the sessions of <c>pbm</c>.</summary>
internal static partial class PbmLog
{
    [LoggerMessage(1800, LogLevel.Debug, "Received petabridge.cmd connection from client [{Client}]")]
    public static partial void ClientCame(this ILogger log, EndPoint? client);

    [LoggerMessage(1801, LogLevel.Debug, "petabridge.cmd client [{Client}] disconnected. Shutting down...")]
    public static partial void ClientLeft(this ILogger log, EndPoint? client);

    [LoggerMessage(
        1802,
        LogLevel.Debug,
        "A pbm client violated the protocol, and its connection was closed. Use a pbm of the same version as the node.")]
    public static partial void ClientBrokeProtocol(this ILogger log, Exception breach);

    [LoggerMessage(1803, LogLevel.Debug, "The connection to a pbm client was lost. No action is needed.")]
    public static partial void ClientGone(this ILogger log, Exception gone);

    [LoggerMessage(1804, LogLevel.Debug, "Failed to tell a pbm client why its session ends. No action is needed.")]
    public static partial void ClientUntold(this ILogger log, Exception gone);

    [LoggerMessage(
        1810,
        LogLevel.Error,
        "The pbm command \"{Command}\" failed with an exception. If the command is your own, fix its handler. "
        + "Otherwise, report this error.")]
    public static partial void CommandThrew(this ILogger log, Exception fault, string command);

    [LoggerMessage(
        1811,
        LogLevel.Error,
        "The pbm command \"{Command}\" threw an exception while it was stopping. If the command is your own, fix its handler. "
        + "Otherwise, report this error.")]
    public static partial void CommandThrewAtItsEnd(this ILogger log, Exception fault, string command);
}
