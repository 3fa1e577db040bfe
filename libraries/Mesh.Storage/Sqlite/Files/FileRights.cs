using System.Globalization;
using System.Runtime.InteropServices;

namespace Mesh.Storage.Sqlite;

/// <summary>
/// Finds out why a file can't be written, without opening it: to close a database would end the locks that SQLite has in this process.
/// </summary>
internal static partial class FileRights
{
    private const int ToWrite = 2; // W_OK
    private const int ReadOnlyFileSystem = 30; // EROFS
    private const int BelowThisFolder = -100; // AT_FDCWD
    private const int UserId = 0x8; // STATX_UID
    private const int StatusBytes = 256;
    private const int UserIdAt = 20;

    /// <summary>
    /// Says which of some files and directories this process can't write, and what to do; null if it can write all that are there.
    /// </summary>
    public static string? FaultOf(params IEnumerable<string> paths)
    {
        foreach (var path in OperatingSystem.IsWindows() ? [] : paths.Where(Path.Exists))
        {
            if (Access(path, ToWrite) != 0)
            {
                return Marshal.GetLastPInvokeError() == ReadOnlyFileSystem
                    ? $"{path} is on a read-only file system."
                    : Explain(
                        [.. paths.Where(other => Path.Exists(other) && Access(other, ToWrite) != 0)], OwnerOf(path), OwnerOf("/proc/self"));
            }
        }

        return null;
    }

    /// <summary>Says what to do about files that a user can't write.</summary>
    internal static string Explain(string[] paths, string owner, string user)
    {
        var names = string.Join(' ', paths.Select(path => $"'{path}'"));
        return owner == user
            ? $"{paths[0]} is write-protected. Run: chmod u+w {names}"
            : $"{paths[0]} belongs to {owner}, and this process runs as {user}. Run: sudo chown {user} {names}";
    }

    /// <summary>Returns the name of the user who owns a file, or its number if it has no name.</summary>
    internal static string OwnerOf(string path)
    {
        var status = new byte[StatusBytes];
        try
        {
            if (Status(BelowThisFolder, path, 0, UserId, status) != 0)
            {
                return "another user";
            }
        }
        catch (EntryPointNotFoundException)
        {
            return "another user"; // not Linux
        }

        var id = BitConverter.ToUInt32(status, UserIdAt).ToString(CultureInfo.InvariantCulture);
        return File.ReadLines("/etc/passwd")
            .Select(line => line.Split(':'))
            .FirstOrDefault(user => user.Length > 2 && user[2] == id)?[0] ?? id;
    }

    [LibraryImport("libc", EntryPoint = "access", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Access(string path, int mode);

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Status(int folder, string path, int flags, uint wanted, byte[] status);
}
