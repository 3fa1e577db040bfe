using Mesh.Inspection;
using Spectre.Console.Rendering;

namespace Mesh.Pbm.Editing;

/// <summary>A line as one row of the terminal; a long line is scrolled so that its cursor stays visible.</summary>
/// <param name="Row">The text to write.</param>
/// <param name="Column">The column of the cursor.</param>
internal sealed record LineView(string Row, int Column)
{
    /// <param name="prompt">The text before the line.</param>
    /// <param name="line">The line.</param>
    /// <param name="width">Columns of the terminal; the last one stays free, because some terminals would wrap there.</param>
    public static LineView Of(string prompt, Line line, int width)
    {
        var available = Math.Max(1, width - 1 - Columns(prompt));
        var before = TerminalText.Escape(line.Before);
        var start = 0;
        while (Columns(before[start..]) > available)
        {
            start += char.IsSurrogatePair(before, start) ? 2 : 1;
        }

        before = before[start..];
        var after = TerminalText.Escape(line.Text[line.Cursor..]);
        while (Columns(before + after) > available)
        {
            after = after[..^(after.Length > 1 && char.IsSurrogatePair(after, after.Length - 2) ? 2 : 1)];
        }

        return new(prompt + before + after, Columns(prompt) + Columns(before));
    }

    private static int Columns(string text) => new Segment(text).CellCount();
}
