namespace Mesh.Administration;

/// <summary>Appends audit entries to a file, one line each, flushed to disk. Thread-safe.</summary>
/// <param name="path">The file; reopened for each line, so that it can be rotated.</param>
internal sealed class AuditFile(string path)
{
    // Shared by the process: several of its nodes may write to one file.
    private static readonly Lock Gate = new();

    /// <summary>Appends a line.</summary>
    /// <returns>Why it could not be written; null on success.</returns>
    public string? Append(ReadOnlySpan<byte> line)
    {
        lock (Gate)
        {
            try
            {
                using var file = Open();
                AppendTo(file, line);
                return null;
            }
            catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
            {
                return $"the audit file {path} (mesh.audit.file) cannot be written: {fault.Message.TrimEnd('.')}";
            }
        }
    }

    /// <summary>Checks that the file can be written; returns the same as <c>Append</c>.</summary>
    public string? CheckWritable() => Append([]);

    private static void AppendTo(FileStream file, ReadOnlySpan<byte> line)
    {
        var before = file.CanSeek ? file.Length : 0;
        try
        {
            file.Write(line);
            file.Flush(flushToDisk: true);
        }
        catch (IOException) when (file.CanSeek)
        {
            file.SetLength(before); // a partial line would corrupt the next one
            throw;
        }
    }

    private FileStream Open()
    {
        var options =
            new FileStreamOptions { Mode = FileMode.Append, Access = FileAccess.Write, Share = FileShare.ReadWrite, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        return new FileStream(path, options);
    }
}
