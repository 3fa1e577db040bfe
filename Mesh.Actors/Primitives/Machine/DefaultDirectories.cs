using System.Globalization;
using Mesh.Storage.Sqlite;

namespace Mesh.Configuration;

/// <summary>Finds where a node keeps a file when no directory is configured.</summary>
internal static class DefaultDirectories
{
    /// <summary>
    /// Returns the directories that have the file, the preferred one first. If none has it, returns the directory in which to create it.
    /// Empty if the machine has no place for it.
    /// </summary>
    /// <param name="relativePath">The directory, below <see cref="StateDirectory"/>.</param>
    /// <param name="file">The file's name.</param>
    /// <param name="environment">Reads an environment variable.</param>
    /// <param name="machine">The machine.</param>
    public static string[] Find(string relativePath, string file, Func<string, string?> environment, NodeEnvironment machine)
    {
        var candidates = StateDirectory.FindAll(environment, machine.IsWindows).Select(root => Path.Combine(root, relativePath)).ToArray();
        var used = Array.FindAll(candidates, directory => machine.Exists(Path.Combine(directory, file)));
        return used.Length > 0 ? used : [.. candidates.Take(1)];
    }

    /// <summary>Returns the name of the directory for an address. Windows does not allow the colons of an IPv6 address.</summary>
    public static string GetName(string host, int port, NodeEnvironment machine) =>
        string.Create(CultureInfo.InvariantCulture, $"{(machine.IsWindows ? host.Replace(':', '_') : host)}-{port}");
}
