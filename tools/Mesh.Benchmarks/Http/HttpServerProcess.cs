using System.Diagnostics;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Http;

/// <summary>The process of a server, which is killed on disposal.</summary>
internal sealed class HttpServerProcess : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly Process _process;
    private readonly string _name;

    private HttpServerProcess(HttpServer server, ProcessStartInfo start, int port)
    {
        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        _name = server.Name;
        _process = new Process { StartInfo = start };
        _process.ErrorDataReceived += (_, line) => Log(line.Data);
        Port = port;
        Caller = new HttpCaller(port, server.Path);
    }

    /// <summary>The process id.</summary>
    internal int Id => _process.Id;

    /// <summary>The port that it serves on.</summary>
    internal int Port { get; }

    /// <summary>Sends requests to it.</summary>
    internal HttpCaller Caller { get; }

    /// <summary>Starts a server, and completes when it has answered a request.</summary>
    /// <exception cref="NodeFailedException">It ended, or did not answer in time.</exception>
    internal static async Task<HttpServerProcess> StartAsync(HttpServer server)
    {
        var port = FreePorts.Next(10);
        var process = new HttpServerProcess(server, server.StartInfo(port), port);
        process._process.Start();
        process._process.BeginOutputReadLine(); // its output is dropped
        process._process.BeginErrorReadLine();
        try
        {
            await process.ReadyAsync();
            return process;
        }
        catch
        {
            await process.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
        }

        // With a timeout, the call does not also wait for the end of the output, which a killed process does not always signal.
        await Task.Run(() => _process.WaitForExit(Patience));
        _process.Dispose();
    }

    private async Task ReadyAsync()
    {
        using var patience = new CancellationTokenSource(Patience);
        var ready = Caller.ReadyAsync(patience.Token);
        var ended = _process.WaitForExitAsync(patience.Token);
        await Task.WhenAny(ready, ended);
        if (!ready.IsCompletedSuccessfully)
        {
            throw new NodeFailedException(_name, ended.IsCompletedSuccessfully
                ? $"it ended with exit code {_process.ExitCode}"
                : $"it did not answer within {Patience.TotalSeconds} s");
        }

        await patience.CancelAsync();
    }

    private void Log(string? line)
    {
        if (line is not null)
        {
            Console.Error.WriteLine($"[{_name}] {line}");
        }
    }
}
