using Mesh.Inspection;

namespace Mesh.Administration;

/// <summary>The <c>log</c> palette: this node's log.</summary>
internal static class LogPalette
{
    public static Palette Create() => new("log", "Shows this node's log and changes its log level.",
    [
        LogPeekCommand.Definition,
        LogTailCommand.Definition,
        LogLevelCommand.Definition,
    ]);
}
