using System.Diagnostics;

namespace Mesh.Faults.Processes;

/// <summary>A process that a run starts, and that ends with the run.</summary>
internal sealed class ChildProcess : IAsyncDisposable
{
    private readonly Process _process;
    private readonly StreamWriter _output;
    private readonly Lock _disposal = new();
    private bool _isDisposed;
    private int? _exitCode;

    private ChildProcess(ProcessStartInfo start, string output)
    {
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        Output = output;
        _output = new StreamWriter(output, append: true) { AutoFlush = true };
        _process = new Process { StartInfo = start };
        _process.OutputDataReceived += OnOutput;
        _process.ErrorDataReceived += OnOutput;
    }

    /// <summary>The process id.</summary>
    internal int Id => _process.Id;

    /// <summary>The file with its output.</summary>
    internal string Output { get; }

    /// <summary>Whether the process has ended. A scenario may ask while a supervisor disposes of the process to replace it.</summary>
    internal bool HasExited
    {
        get
        {
            lock (_disposal)
            {
                return _isDisposed || _process.HasExited;
            }
        }
    }

    /// <summary>Its exit code; 128 plus the signal's number if a signal ended it.</summary>
    internal int ExitCode => _exitCode ?? _process.ExitCode;

    /// <summary>Starts a program and appends its output to a file.</summary>
    internal static ChildProcess Start(ProcessStartInfo start, string output)
    {
        var child = new ChildProcess(start, output);
        child._process.Start();
        child._process.BeginOutputReadLine();
        child._process.BeginErrorReadLine();
        return child;
    }

    internal void Send(Signal signal) => Signals.TrySend(_process.Id, signal);

    /// <summary>Stops the process by SIGSTOP. Completes when none of its threads runs, which takes a while on a busy machine.</summary>
    internal async Task StopAsync()
    {
        Send(Signal.Stop);
        while (!IsStopped())
        {
            await Task.Delay(1).ConfigureAwait(false);
        }
    }

    /// <summary>Whether the process ends within this time.</summary>
    internal async Task<bool> EndsWithinAsync(TimeSpan patience)
    {
        using var waiting = new CancellationTokenSource(patience);
        try
        {
            await _process.WaitForExitAsync(waiting.Token).ConfigureAwait(false);
            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            Send(Signal.Kill);
        }

        await _process.WaitForExitAsync().ConfigureAwait(false);
        lock (_disposal)
        {
            _isDisposed = true;
            _exitCode = _process.ExitCode; // a disposed process does not return it
        }

        _process.Dispose();
        await _output.DisposeAsync().ConfigureAwait(false);
    }

    private bool IsStopped()
    {
        const string Stopped = ") T "; // behind the name in parentheses
        try
        {
            return Directory.GetDirectories($"/proc/{Id}/task")
                .All(thread => File.ReadAllText(Path.Combine(thread, "stat")).Contains(Stopped, StringComparison.Ordinal));
        }
        catch (IOException)
        {
            return _process.HasExited; // or a thread has ended meanwhile
        }
    }

    private void OnOutput(object sender, DataReceivedEventArgs line)
    {
        if (line.Data is not null)
        {
            lock (_output)
            {
                _output.WriteLine(line.Data);
            }
        }
    }
}
