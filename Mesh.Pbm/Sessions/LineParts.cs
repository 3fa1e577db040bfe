using System.Text;
using Mesh.Inspection.Protocol;

namespace Mesh.Pbm;

/// <summary>Reads a text of any length in parts of whole lines.</summary>
internal static class LineParts
{
    /// <summary>A part is sent when it has as many characters, and ends with a line.</summary>
    internal const int Usual = 2 << 20;

    /// <summary>The longest line that can be sent, in characters.</summary>
    private const int MaxLine = FileText.MaxChars - Usual - FileText.MaxPiece;

    /// <summary>Returns the parts, each with its line ends; a single empty one if the text is empty.</summary>
    /// <param name="reader">The text.</param>
    /// <param name="name">Its name in faults.</param>
    /// <exception cref="PbmException">A line is longer than what can be sent at once.</exception>
    public static IEnumerable<string> Of(TextReader reader, string name)
    {
        var (part, buffer, isFirst) = (new StringBuilder(), new char[FileText.MaxPiece], true);
        for (int read; (read = reader.Read(buffer)) > 0;)
        {
            var end = Array.LastIndexOf(buffer, '\n', read - 1, read) + 1;
            if (part.Length + end >= Usual && end > 0)
            {
                yield return part.Append(buffer, 0, end).ToString();
                part.Clear().Append(buffer, end, read - end);
                isFirst = false;
            }
            else if (part.Append(buffer, 0, read).Length > Usual + MaxLine)
            {
                throw new PbmException(ExitCode.Usage, $"{name} has a line that is too long. The maximum is {MaxLine} characters.");
            }
        }

        if (isFirst || part.Length > 0)
        {
            yield return part.ToString();
        }
    }
}
