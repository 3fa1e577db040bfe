using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Text;

namespace Mesh.Faults.Records;

/// <summary>
/// A file of lines, each appended by one <c>write(2)</c>, so that it survives the process however it ends. Thread-safe.
/// </summary>
internal sealed partial class RecordFile : IDisposable
{
    private const string Stall = "Stall";
    private const int WriteOnly = 0x1;
    private const int Create = 0x40;
    private const int Append = 0x400; // O_APPEND: the kernel finds the end, so that a dying process leaves no gap
    private const int OwnerOnly = 0x180;

    private int _file;

    internal RecordFile(string path)
    {
        _file = Open(path, WriteOnly | Create | Append, OwnerOnly);
        if (_file < 0)
        {
            throw new Win32Exception(Marshal.GetLastPInvokeError(), $"{path} can't be written");
        }
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _file, -1) is var file and >= 0)
        {
            _ = Close(file);
        }
    }

    internal void Add(in Execution execution) => AddLine($"{execution}\n");

    /// <summary>Records that the process stood still.</summary>
    internal void AddStall(Span stall) => AddLine($"{Stall} {stall.From} {stall.To}\n");

    /// <summary>Reads everything that was recorded in these files. A missing file has no records.</summary>
    internal static IReadOnlyList<Execution> Read(IEnumerable<string> paths) =>
    [
        .. paths.Where(File.Exists).SelectMany(File.ReadLines).Select(Execution.Parse).OfType<Execution>(),
    ];

    /// <summary>Reads when the processes that wrote this file stood still.</summary>
    internal static IEnumerable<Span> ReadStalls(string path)
    {
        foreach (var line in File.Exists(path) ? File.ReadLines(path) : [])
        {
            if (line.Split(' ') is [Stall, var first, var last] && long.TryParse(first, out var from) && long.TryParse(last, out var to))
            {
                yield return new(from, to);
            }
        }
    }

    private void AddLine(string text)
    {
        var line = Encoding.UTF8.GetBytes(text);
        if (Write(_file, line, line.Length) != line.Length)
        {
            // A run with an incomplete record proves nothing, so the node ends.
            Environment.FailFast($"A record could not be written: error {Marshal.GetLastPInvokeError()}.");
        }
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags, int mode);

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    private static partial nint Write(int file, byte[] bytes, nint count);

    [LibraryImport("libc", EntryPoint = "close", SetLastError = true)]
    private static partial int Close(int file);
}
