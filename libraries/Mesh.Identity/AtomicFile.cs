namespace Mesh.Identity;

/// <summary>Writes files atomically, because other processes read them meanwhile.</summary>
internal static class AtomicFile
{
    /// <summary>Writes or replaces a file.</summary>
    /// <param name="file">Its path.</param>
    /// <param name="text">Its new content.</param>
    /// <param name="secret">Whether only its owner may read it; otherwise everybody may.</param>
    public static void Write(string file, string text, bool secret)
    {
        var unfinished = file + ".new";
        File.Delete(unfinished);
        var mode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = secret ? mode : mode | UnixFileMode.GroupRead | UnixFileMode.OtherRead;
        }

        using (var writer = new StreamWriter(unfinished, options))
        {
            writer.Write(text);
        }

        File.Move(unfinished, file, overwrite: true);
    }
}
