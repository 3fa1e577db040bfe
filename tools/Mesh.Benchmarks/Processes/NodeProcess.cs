using System.Diagnostics;
using System.Text.Json;
using Mesh.Benchmarks.Contenders;

namespace Mesh.Benchmarks.Processes;

/// <summary>A process of a contender's cluster, as seen by the process that controls it. Commands run one at a time.</summary>
internal sealed class NodeProcess : IAsyncDisposable
{
    private static readonly TimeSpan EndPatience = TimeSpan.FromSeconds(5);

    private readonly Process _process;
    private readonly string _name;
    private volatile bool _isEnding;

    private NodeProcess(Process process, string name)
    {
        _process = process;
        _name = name;
        _process.ErrorDataReceived += (_, line) => Log(line.Data);
        _process.EnableRaisingEvents = true;
        _process.Exited += OnExited;
    }

    /// <summary>The process id.</summary>
    internal int Id => _process.Id;

    /// <summary>Starts the process. It can be used when <see cref="ReadyAsync"/> has completed.</summary>
    internal static NodeProcess Start(IContender contender, ContenderPlace place)
    {
        var start = contender is FormerBuild former
            ? LocalProgram.Of(Path.Combine(former.Folder.FullName, LocalProgram.File), NodeVerb.Arguments(former.Present.Name, place))
            : LocalProgram.StartInfo(NodeVerb.Arguments(contender.Name, place));
        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        foreach (var (name, value) in contender.Environment)
        {
            start.Environment[name] = value;
        }

        var node = new NodeProcess(new Process { StartInfo = start }, $"{contender.Name}, process {place.Index}");
        node._process.Start();
        node._process.BeginErrorReadLine();
        return node;
    }

    /// <summary>Completes when the contender is ready in this process.</summary>
    /// <exception cref="NodeFailedException">It failed, ended, or was not ready in time.</exception>
    internal async Task ReadyAsync(TimeSpan patience) => await AnswerAsync<NodeIsReady>(patience);

    /// <summary>Sends a command, and returns the answer.</summary>
    /// <exception cref="NodeFailedException">It failed, ended, or did not answer in time.</exception>
    internal async Task<TAnswer> AskAsync<TAnswer>(NodeCommand command, TimeSpan patience)
        where TAnswer : NodeAnswer
    {
        try
        {
            await _process.StandardInput.WriteLineAsync(JsonSerializer.Serialize(command));
            await _process.StandardInput.FlushAsync();
        }
        catch (IOException)
        {
            // the process has ended, and reading its answer reports this
        }

        return await AnswerAsync<TAnswer>(patience);
    }

    /// <summary>Suppresses the message about an unexpected end, because something else is about to end the process.</summary>
    internal void MayEnd() => _isEnding = true;

    /// <summary>Kills the process immediately, as <c>kill -9</c> does.</summary>
    internal void Kill()
    {
        _isEnding = true;
        if (!_process.HasExited)
        {
            _process.Kill();
        }
    }

    /// <summary>Asks the process to end by closing its input, and kills it if it does not.</summary>
    public async ValueTask DisposeAsync()
    {
        _isEnding = true;
        try
        {
            _process.StandardInput.Close();
        }
        catch (IOException)
        {
            // the process has ended
        }

        using var patience = new CancellationTokenSource(EndPatience);
        try
        {
            await _process.WaitForExitAsync(patience.Token);
        }
        catch (OperationCanceledException)
        {
            Kill();
        }

        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    private async Task<TAnswer> AnswerAsync<TAnswer>(TimeSpan patience)
        where TAnswer : NodeAnswer
    {
        var line = await ReadAsync(patience) ?? throw new NodeFailedException(_name, await EndAsync());
        return JsonSerializer.Deserialize<NodeAnswer>(line) switch
        {
            TAnswer answer => answer,
            NodeHasFailed failed => throw new NodeFailedException(_name, failed.Fault),
            _ => throw new NodeFailedException(_name, $"it answered {line}"),
        };
    }

    private async Task<string?> ReadAsync(TimeSpan patience)
    {
        try
        {
            return await _process.StandardOutput.ReadLineAsync().WaitAsync(patience);
        }
        catch (TimeoutException)
        {
            throw new NodeFailedException(_name, $"it did not answer within {patience.TotalSeconds} s");
        }
    }

    private async Task<string> EndAsync()
    {
        await _process.WaitForExitAsync();
        return $"it ended with exit code {_process.ExitCode}";
    }

    private void OnExited(object? sender, EventArgs nothing)
    {
        if (!_isEnding)
        {
            Log($"ended by itself, with exit code {_process.ExitCode}");
        }
    }

    private void Log(string? line)
    {
        if (line is not null)
        {
            Console.Error.WriteLine($"[{_name}] {line}");
        }
    }
}
