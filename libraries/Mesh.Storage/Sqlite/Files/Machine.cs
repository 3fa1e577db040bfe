namespace Mesh.Storage.Sqlite;

/// <summary>Identifies the machine: only processes of one machine can share memory.</summary>
internal static class Machine
{
    private const string BootId = "/proc/sys/kernel/random/boot_id";

    /// <summary>
    /// The same for all processes of one running kernel, in whatever container; elsewhere than on Linux the machine's name.
    /// </summary>
    public static string Id { get; } = Read();

    private static string Read()
    {
        try
        {
            return File.ReadAllText(BootId).Trim();
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            return Environment.MachineName;
        }
    }
}
