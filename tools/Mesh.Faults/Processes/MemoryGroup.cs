namespace Mesh.Faults.Processes;

/// <summary>A control group that limits the memory of its processes, as a container does. Needs root.</summary>
internal sealed class MemoryGroup : IAsyncDisposable
{
    private const string Root = "/sys/fs/cgroup/memory";

    private static int _made;

    private readonly string _folder;

    private MemoryGroup(string folder) => _folder = folder;

    /// <summary>The file to which a process writes its id to join the group.</summary>
    internal string Processes => Path.Combine(_folder, "cgroup.procs");

    /// <summary>Creates a group; null where the kernel has no control groups of version 1, or this user may not create one.</summary>
    internal static async Task<MemoryGroup?> TryMakeAsync(long bytes)
    {
        try
        {
            var folder = Path.Combine(Root, $"mesh-faults-{Environment.ProcessId}-{Interlocked.Increment(ref _made)}");
            if (!File.Exists(Path.Combine(Root, "cgroup.procs")))
            {
                return null;
            }

            Directory.CreateDirectory(folder);
            await File.WriteAllTextAsync(Path.Combine(folder, "memory.limit_in_bytes"), $"{bytes}").ConfigureAwait(false);
            return new(folder);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>The most memory that its processes used at once, in bytes, including file pages that can be dropped.</summary>
    internal async Task<long> PeakAsync() => long.Parse(
        await File.ReadAllTextAsync(Path.Combine(_folder, "memory.max_usage_in_bytes")).ConfigureAwait(false), null);

    /// <summary>Removes the group. Its processes must have ended.</summary>
    public ValueTask DisposeAsync()
    {
        Directory.Delete(_folder); // works although the kernel has files in it
        return ValueTask.CompletedTask;
    }
}
