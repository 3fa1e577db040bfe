using System.Diagnostics;

namespace Shop.Drills.Support;

/// <summary>A server or a replica. Its output is appended to a log file.</summary>
public sealed class ChildProcess : IAsyncDisposable
{
    private readonly Process _process;

    public ChildProcess(string logFile, string[] command, Dictionary<string, string>? environment = null)
    {
        var start = new ProcessStartInfo("sh", ["-c", "exec \"$@\" >>\"$0\" 2>&1 </dev/null", logFile, .. command])
        {
            WorkingDirectory = Path.GetDirectoryName(logFile),
        };
        foreach (var (name, value) in environment ?? [])
        {
            start.Environment[name] = value;
        }

        _process = Process.Start(start)!;
    }

    /// <summary>Null while the process is running.</summary>
    public int? ExitCode => _process.HasExited ? _process.ExitCode : null;

    /// <summary>Sends SIGKILL.</summary>
    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }
}
