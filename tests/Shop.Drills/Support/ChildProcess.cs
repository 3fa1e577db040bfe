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

    /// <summary>Returns the TCP ports on which the process listens.</summary>
    public List<int> GetListeningPorts()
    {
        const string Listening = "0A";
        var folder = $"/proc/{_process.Id}";
        var openFiles = new DirectoryInfo($"{folder}/fd").GetFileSystemInfos().Select(file => file.LinkTarget).ToHashSet();
        return
        [
            .. from line in Directory.GetFiles($"{folder}/net", "tcp*").SelectMany(File.ReadLines)
               let columns = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
               where columns[3] == Listening && openFiles.Contains($"socket:[{columns[9]}]")
               select Convert.ToInt32(columns[1].Split(':')[1], 16),
        ];
    }

    /// <summary>Sends a signal, such as <c>STOP</c>.</summary>
    public async Task SignalAsync(string signal)
    {
        using var kill = Process.Start("sh", ["-c", $"kill -{signal} {_process.Id}"]);
        await kill.WaitForExitAsync();
    }

    /// <summary>Sends SIGTERM, and waits for the exit.</summary>
    public async Task StopAsync()
    {
        await SignalAsync("TERM");
        await Wait.UntilAsync("the process exits", () => Task.FromResult(_process.HasExited));
    }

    /// <summary>Sends SIGKILL.</summary>
    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }
}
