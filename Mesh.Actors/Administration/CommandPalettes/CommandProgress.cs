using System.Globalization;
using Mesh.Inspection;

namespace Mesh.Administration;

/// <summary>Paces the progress lines of a long command. A short command prints none.</summary>
internal sealed class CommandProgress(TimeProvider clock)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private long _reportedAt = clock.GetTimestamp();

    /// <summary>Whether the next line should be printed.</summary>
    public bool IsDue => clock.GetElapsedTime(_reportedAt) >= Interval;

    /// <summary>Formats a number with its noun, such as <c>1,200 messages</c>.</summary>
    public static string FormatCount(long count, string noun) =>
        string.Create(CultureInfo.InvariantCulture, $"{count:N0} {noun}{(count == 1 ? "" : "s")}");

    /// <summary>Returns a line that <c>--json</c> does not print.</summary>
    public Output Report(FormattableString text)
    {
        _reportedAt = clock.GetTimestamp();
        return new(null, [Output.LineOf(text.ToString(CultureInfo.InvariantCulture))]);
    }
}
