using Mesh.Inspection;

namespace Mesh.Pbm;

/// <summary>The client's time limits.</summary>
internal static class CommandLimits
{
    /// <summary>Default for a command that ends by itself.</summary>
    public static TimeSpan Default { get; } = TimeSpan.FromSeconds(30);

    /// <summary>Default for connecting and downloading the palettes. Operators need it most when a node is starved.</summary>
    public static TimeSpan Connect { get; } = TimeSpan.FromSeconds(15);

    /// <summary>The limit for connecting, given the user's own limit.</summary>
    public static TimeSpan ForConnecting(TimeSpan? asked) => asked ?? Connect;

    /// <summary>
    /// The limit for a command, given the user's own limit. The default is infinite for a command that runs until it is interrupted.
    /// </summary>
    public static CommandLimit ForCommand(CommandDescription command, TimeSpan? asked) => asked is null && command.ReportsProgress
        ? new(Default, IsPerResponse: true)
        : new(asked ?? (command.Streams ? Timeout.InfiniteTimeSpan : Default), IsPerResponse: false);
}

/// <summary>The time limit of a command.</summary>
/// <param name="Time">How long the client waits.</param>
/// <param name="IsPerResponse">Whether the time starts again with each response of the node.</param>
internal readonly record struct CommandLimit(TimeSpan Time, bool IsPerResponse);
