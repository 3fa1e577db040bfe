using System.Text;
using System.Text.Json;
using Mesh.Inspection.Protocol;

namespace Mesh.Pbm;

/// <summary>Reads a file of <c>state export</c> in parts, each of which a node imports in one transaction.</summary>
/// <remarks>A node sees one part at a time, so only the client can refuse a whole file before its first part changes the store.</remarks>
internal static class ExportFile
{
    private static readonly JsonDocumentOptions Deep = new() { MaxDepth = 1_000 };

    /// <summary>Returns the parts. A file with background work has one part, because that work begins with the commit of its part.</summary>
    /// <param name="path">The file.</param>
    /// <param name="encoding">Its encoding.</param>
    /// <param name="mustBeComplete">Whether the last line must have the counts. They are not compared, because an operator may edit lines.</param>
    /// <exception cref="PbmException">The last line is missing, or the one part is too large.</exception>
    public static IEnumerable<string> ReadParts(string path, Encoding encoding, bool mustBeComplete)
    {
        using var file = OpenSeekable(path);
        var (length, hasWork, lastLine) = Scan(Read(file, path, encoding));
        if (mustBeComplete && !HasMember(lastLine, "keys"))
        {
            throw new PbmException(
                ExitCode.Usage,
                $"Cannot replace keys from \"{path}\", because the file is incomplete: its last line, which has the counts, is missing. "
                + "Nothing was imported. Export again. If you have written the file yourself, end it with a line such as "
                + """{"keys":1,"messages":0}.""");
        }

        if (hasWork && length > FileText.MaxChars)
        {
            throw new PbmException(
                ExitCode.Usage,
                $"Cannot import \"{path}\" while the nodes run: a file with messages, jobs, reminders or keys that expire may have at most "
                + $"{FileText.MaxChars} characters, and this file has {length}. Nothing was imported. Put the lines of fewer keys into each file, "
                + "or stop the nodes, and import into an empty store with \"Mesh.Node --state-import\".");
        }

        var parts = Read(file, path, encoding);
        foreach (var part in hasWork ? [string.Concat(parts)] : parts)
        {
            yield return part;
        }
    }

    /// <summary>A pipe can be read only once, so its content is copied to a temporary file, which only this user can read.</summary>
    private static FileStream OpenSeekable(string path)
    {
        var file = File.OpenRead(path);
        if (file.CanSeek)
        {
            return file;
        }

        using var pipe = file;
        var copy = new FileStream(Path.GetTempFileName(), FileMode.Open, FileAccess.ReadWrite, FileShare.None, 4_096, FileOptions.DeleteOnClose);
        try
        {
            pipe.CopyTo(copy);
            copy.Position = 0;
            return copy;
        }
        catch
        {
            copy.Dispose();
            throw;
        }
    }

    private static IEnumerable<string> Read(FileStream file, string path, Encoding encoding)
    {
        file.Position = 0;
        using var reader = new StreamReader(file, encoding, leaveOpen: true);
        foreach (var part in LineParts.Of(reader, path))
        {
            yield return part;
        }
    }

    private static (long Length, bool HasWork, string LastLine) Scan(IEnumerable<string> parts)
    {
        var (length, hasWork, lastLine) = (0L, false, "");
        foreach (var part in parts)
        {
            var lines = part.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
            length += part.Length;
            hasWork = hasWork || lines.Any(line => HasMember(line, "method", "wake"));
            lastLine = lines.LastOrDefault(lastLine);
        }

        return (length, hasWork, lastLine);
    }

    /// <summary>Returns whether a line has a value for one of some names. The node reports a line that is not valid.</summary>
    private static bool HasMember(string line, params string[] names)
    {
        try
        {
            using var json = JsonDocument.Parse(line, Deep);
            return json.RootElement is { ValueKind: JsonValueKind.Object } root
                && names.Any(name => root.TryGetProperty(name, out var value) && value.ValueKind != JsonValueKind.Null);
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
