using Mesh.Primitives;

namespace Mesh.Upstreams;

/// <summary>
/// Checks the directory <c>mesh.http.store</c> before a node starts, so that a fault is found before the first upstream is stored.
/// </summary>
internal static class StoreFolder
{
    /// <summary>
    /// Returns why a node can't keep files there, as a sentence; null if it can. The node creates a missing directory on its first write.
    /// </summary>
    /// <param name="directory">The directory; empty for none.</param>
    public static string? FaultOf(string directory) =>
        directory.Length > 0 && WritableFolder.FaultOf(directory, () => ReadAll(directory)) is { } fault
            ? $"mesh.http.store is {directory}; it must be a directory that this user can create, read and write ({fault})."
            : null;

    private static void ReadAll(string directory)
    {
        foreach (var file in Directory.EnumerateFiles(directory, "*" + BucketFiles.Extension))
        {
            using var stored = File.OpenHandle(file);
        }
    }
}
