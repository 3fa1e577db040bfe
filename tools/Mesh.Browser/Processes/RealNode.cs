using System.Diagnostics;
using Mesh.Faults.Networks;
using Mesh.Faults.Processes;

namespace Mesh.Browser.Processes;

/// <summary>A node in a process of its own, with its default settings.</summary>
internal sealed class RealNode(string name, NodeAddress address, NodeSetup setup, NodeProgram program) : IAsyncDisposable
{
    private ChildProcess? _process;

    internal string Name => name;

    internal Uri Gateway => address.Gateway;

    internal void Start()
    {
        var start = new ProcessStartInfo("dotnet", program.ArgumentsOf(address)) { WorkingDirectory = setup.Folder };
        setup.Apply(start.Environment, name, address, "");
        start.Environment["MESH_GATEWAY_ANONYMOUS"] = "auto"; // the default, which the setup of the fault suite changes
        _process = ChildProcess.Start(start, Path.Combine(setup.Folder, $"{name}.log"));
    }

    /// <summary>Kills the process by SIGKILL.</summary>
    internal async Task KillAsync()
    {
        _process!.Send(Signal.Kill);
        await _process.EndsWithinAsync(TimeSpan.FromSeconds(10));
    }

    /// <summary>Freezes the process by SIGSTOP.</summary>
    internal void Freeze() => _process!.Send(Signal.Stop);

    /// <summary>Resumes the process by SIGCONT.</summary>
    internal void Resume() => _process!.Send(Signal.Continue);

    /// <summary>Sends SIGTERM, and returns whether the process ends within this time.</summary>
    internal Task<bool> StopsWithinAsync(TimeSpan patience)
    {
        _process!.Send(Signal.Terminate);
        return _process.EndsWithinAsync(patience);
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is not null)
        {
            await _process.DisposeAsync();
        }
    }
}
