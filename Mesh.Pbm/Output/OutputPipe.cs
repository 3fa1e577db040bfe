using System.Runtime.InteropServices;

namespace Mesh.Pbm;

/// <summary>The standard output, where it is a pipe. Writing doesn't tell that its reader has gone: the console's stream ignores EPIPE.</summary>
internal static partial class OutputPipe
{
    private const int StandardOutput = 1;
    private const short ErrorOrHangup = 0x8 | 0x10; // POLLERR on Linux, POLLHUP on macOS

    /// <summary>Returns whether its reader has closed it; false on Windows.</summary>
    public static bool IsClosed()
    {
        var output = new PollDescriptor { Descriptor = StandardOutput };
        return !OperatingSystem.IsWindows() && Poll(ref output, 1, timeout: 0) == 1 && (output.Happened & ErrorOrHangup) != 0;
    }

    [LibraryImport("libc", EntryPoint = "poll")]
    private static partial int Poll(ref PollDescriptor descriptors, nuint count, int timeout);

    [StructLayout(LayoutKind.Sequential)]
    private struct PollDescriptor
    {
        public int Descriptor;
        public short Wanted;
        public short Happened;
    }
}
