using System.Text;
using System.Text.Json;

namespace Mesh.Pbm;

/// <summary>Opens a file of <c>state export</c> only if it ends with the line that has the counts.</summary>
/// <remarks>The counts are not compared, because an operator may add or remove lines.</remarks>
internal static class CompleteExport
{
    /// <summary>Returns a reader at the beginning of the file.</summary>
    /// <exception cref="PbmException">The last line is missing.</exception>
    public static StreamReader Open(string path, Encoding encoding)
    {
        var file = OpenSeekable(path);
        try
        {
            if (!HasCounts(ReadLastLine(file, path, encoding)))
            {
                throw new PbmException(
                    ExitCode.Usage,
                    $"Cannot replace keys from \"{path}\", because the file is incomplete: its last line, which has the counts, is missing. "
                    + "Nothing was imported. Export again. If you have written the file yourself, end it with a line such as "
                    + """{"keys":1,"messages":0}.""");
            }

            file.Position = 0;
            return new(file, encoding);
        }
        catch
        {
            file.Dispose();
            throw;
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

    private static string ReadLastLine(FileStream file, string path, Encoding encoding)
    {
        using var reader = new StreamReader(file, encoding, leaveOpen: true);
        var part = LineParts.Of(reader, path).LastOrDefault(text => !string.IsNullOrWhiteSpace(text), "").TrimEnd();
        return part[(part.LastIndexOf('\n') + 1)..];
    }

    private static bool HasCounts(string line)
    {
        try
        {
            using var json = JsonDocument.Parse(line);
            return json.RootElement.ValueKind == JsonValueKind.Object && json.RootElement.TryGetProperty("keys", out _);
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
