namespace Mesh.Storage.Sqlite;

/// <summary>Makes files and directories that only their owner can read.</summary>
internal static class OwnerOnly
{
    private const UnixFileMode FileMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Makes a directory, and those above it, unless it is there.</summary>
    public static void CreateDirectory(string directory)
    {
        if (OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(directory); // inherits the rights of the user's profile
        }
        else
        {
            Directory.CreateDirectory(directory, FileMode | UnixFileMode.UserExecute);
        }
    }

    /// <summary>Opens a file for writing, and makes it if it is missing.</summary>
    public static FileStream Open(string file, FileShare share)
    {
        var options = new FileStreamOptions { Mode = System.IO.FileMode.OpenOrCreate, Access = FileAccess.ReadWrite, Share = share };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = FileMode;
        }

        return new FileStream(file, options);
    }
}
