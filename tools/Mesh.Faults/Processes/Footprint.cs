using System.Globalization;

namespace Mesh.Faults.Processes;

/// <summary>The resources that a process uses, as the kernel counts them.</summary>
/// <param name="Process">The process's id.</param>
/// <param name="Bytes">Its resident memory.</param>
/// <param name="Handles">Its open files and sockets, except those of loaded code.</param>
/// <param name="Threads">Its threads.</param>
internal sealed record Footprint(int Process, long Bytes, int Handles, int Threads)
{
    // A node that has run for a minute still grows by 50 to 65 MiB in the next two, while its code is recompiled and its heap settles.
    private const long SpareBytes = 80 << 20;
    private const int SpareHandles = 10;
    private const int SpareThreads = 10; // the thread pool grows and shrinks by itself

    /// <summary>Reads the resources of a process; null if it has ended.</summary>
    internal static Footprint? Of(int process)
    {
        try
        {
            var status = File.ReadAllLines($"/proc/{process}/status");
            return new(
                process,
                Number(status, "VmRSS:") * 1024,
                Directory.GetFiles($"/proc/{process}/fd").Count(handle => !IsCode(handle)),
                (int)Number(status, "Threads:"));
        }
        catch (Exception fault) when (fault is IOException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>
    /// Whether the process is back at an earlier level, give or take 80 MiB or a fifth of its memory, and a few handles and
    /// threads.
    /// </summary>
    internal bool IsBackTo(Footprint before) =>
        Bytes <= before.Bytes + Math.Max(SpareBytes, before.Bytes / 5)
        && Handles <= before.Handles + SpareHandles
        && Threads <= before.Threads + SpareThreads;

    /// <summary>The maximum of each figure.</summary>
    internal Footprint Crest(Footprint other) =>
        new(Process, Math.Max(Bytes, other.Bytes), Math.Max(Handles, other.Handles), Math.Max(Threads, other.Threads));

    /// <summary>A text for reports.</summary>
    public override string ToString() => $"{Bytes >> 20} MiB, {Handles} handles, {Threads} threads";

    /// <summary>The runtime keeps each assembly open, and a fault runs code that the node has not needed before.</summary>
    private static bool IsCode(string handle) => Path.GetExtension(new FileInfo(handle).LinkTarget) is ".dll" or ".pdb";

    private static long Number(string[] status, string name) => long.Parse(
        status.First(line => line.StartsWith(name, StringComparison.Ordinal))
            .Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)[1],
        CultureInfo.InvariantCulture);
}
