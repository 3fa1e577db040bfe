using System.Diagnostics;
using System.Numerics;

namespace Mesh.Transport;

/// <summary>What <c>mesh.links.busy-poll = auto</c> means on this machine.</summary>
internal static class BusyPollDefault
{
    /// <summary>Only on Linux, where it was measured.</summary>
    public static bool OfThisProcess()
    {
        if (!OperatingSystem.IsLinux())
        {
            return false;
        }

        using var process = Process.GetCurrentProcess();
        return Of(Environment.ProcessorCount, (ulong)process.ProcessorAffinity);
    }

    /// <summary>Polling takes time that nobody else wants. Under a quota there is none: the node would be throttled for it.</summary>
    /// <param name="processors">How many the process can keep busy. .NET lowers this to a CPU quota, rounded up.</param>
    /// <param name="affinity">Those of the first 64 that it may run on, one bit for each.</param>
    public static bool Of(int processors, ulong affinity) => processors > 1 && processors >= BitOperations.PopCount(affinity);
}
