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
    public static TimeSpan ForCommand(CommandDescription command, TimeSpan? asked) =>
        asked ?? (command.Streams ? Timeout.InfiniteTimeSpan : Default);
}
