namespace Mesh.Primitives;

/// <summary>Checks whether this process can keep files in a directory.</summary>
internal static class WritableFolder
{
    private const int MostTries = 100;

    private static readonly Lock Gate = new(); // the nodes of a process would remove each other's folders

    /// <summary>
    /// Returns the system's error message if it can't; null if it can. Leaves nothing behind, since the check may run as another user.
    /// </summary>
    /// <param name="directory">The directory; it may be missing.</param>
    /// <param name="check">Inspects its contents; may throw an <see cref="IOException"/>.</param>
    public static string? FaultOf(string directory, Action? check = null)
    {
        for (var tries = 1; ; tries++)
        {
            try
            {
                lock (Gate)
                {
                    Try(directory, check);
                }

                return null;
            }
            catch (DirectoryNotFoundException) when (tries < MostTries)
            {
                // Another process, which checks it at the same time, has just removed what both have made.
            }
            catch (Exception fault) when (fault is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
            {
                return fault.Message.TrimEnd('.');
            }
        }
    }

    /// <summary>Returns a directory and those of its parents that do not exist, the outermost on top.</summary>
    /// <exception cref="DriveNotFoundException">Not even the root exists, which is possible on Windows.</exception>
    internal static Stack<string> FindMissing(string directory, Func<string, bool> exists)
    {
        var missing = new Stack<string>();
        var folder = Path.GetFullPath(directory);
        while (!exists(folder))
        {
            missing.Push(folder);
            folder = Path.GetDirectoryName(folder) ?? throw new DriveNotFoundException($"The drive or network share {folder} does not exist");
        }

        return missing;
    }

    private static void Try(string directory, Action? check)
    {
        var missing = FindMissing(directory, Directory.Exists);
        try
        {
            Directory.CreateDirectory(directory);
            check?.Invoke();
            var probe = Path.Combine(directory, Path.GetRandomFileName());
            using var written = File.OpenHandle(probe, FileMode.CreateNew, FileAccess.Write, FileShare.None, FileOptions.DeleteOnClose);
        }
        finally
        {
            RemoveEmpty(missing);
        }
    }

    private static void RemoveEmpty(Stack<string> made)
    {
        foreach (var folder in made.Reverse().Where(Directory.Exists))
        {
            try
            {
                Directory.Delete(folder);
            }
            catch (IOException)
            {
                return; // a node has stored something meanwhile
            }
        }
    }
}
