namespace Mesh.Transport;

/// <summary>
/// What <c>mesh.links.busy-poll = auto</c> means on this machine. Polling takes time that nobody else wants. Under a CPU quota there is
/// none: the node would be throttled for it.
/// </summary>
internal static class BusyPollDefault
{
    /// <summary>Only on Linux, where it was measured.</summary>
    public static bool OfThisProcess() =>
        OperatingSystem.IsLinux() && Environment.ProcessorCount > 1 && !MayHaveQuota("/proc/self/cgroup", "/sys/fs/cgroup");

    /// <summary>Whether a control group of the process, or one above it, has a quota; true if that can't be read.</summary>
    /// <remarks><see cref="Environment.ProcessorCount"/> can't reveal a quota, since it rounds it up.</remarks>
    /// <param name="groups">The file that lists the groups, as lines of <c>NUMBER:CONTROLLERS:PATH</c>.</param>
    /// <param name="mount">The folder of all groups. In a container it is that of the container's own, whatever the path says.</param>
    public static bool MayHaveQuota(string groups, string mount)
    {
        try
        {
            return File.ReadLines(groups).Select(line => line.Split(':', 3)).Any(group => group switch
            {
                [_, "", var path] => IsLimited(mount, path, "cpu.max", "max"),
                [_, var controllers, var path] when controllers.Split(',').Contains("cpu") =>
                    IsLimited($"{mount}/cpu", path, "cpu.cfs_quota_us", "-1"), // version 1 of control groups
                _ => false,
            });
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            return true;
        }
    }

    private static bool IsLimited(string mount, string group, string name, string unlimited)
    {
        for (var path = group; path is not null; path = Path.GetDirectoryName(path))
        {
            var file = Path.Join(mount, path, name);
            if (File.Exists(file) && !File.ReadAllText(file).StartsWith(unlimited, StringComparison.Ordinal))
            {
                return true;
            }
        }

        return false;
    }
}
