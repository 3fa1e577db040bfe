using System.ComponentModel;
using System.Diagnostics;

namespace Mesh.Faults.Processes;

/// <summary>A container with a memory limit and without swap, for one node. The container uses the host's network.</summary>
/// <param name="mebibytes">The memory limit.</param>
/// <param name="folders">The folders that the container has under the same paths as the host, including the folder of the build.</param>
internal sealed class NodeContainer(int mebibytes, IReadOnlyList<string> folders) : IAsyncDisposable
{
    private const string Image = "mcr.microsoft.com/dotnet/aspnet:11.0";

    private readonly string _name = $"mesh-faults-{Guid.NewGuid():N}";

    /// <summary>Whether a container engine answers.</summary>
    internal static bool IsAvailable => RunDocker("info") is not null;

    /// <summary>Returns a command that runs a node's command in the container, with the node's variables.</summary>
    internal ProcessStartInfo Wrap(ProcessStartInfo node) => new("docker",
    [
        "run", "--name", _name, "--network=host", $"--memory={mebibytes}m", $"--memory-swap={mebibytes}m",
        .. folders.Select(Path.GetFullPath).Select(folder => $"--volume={folder}:{folder}"),
        .. node.Environment
            .Where(variable => variable.Value != Environment.GetEnvironmentVariable(variable.Key))
            .Select(variable => $"--env={variable.Key}={variable.Value}"),
        Image, node.FileName, .. node.ArgumentList,
    ]);

    /// <summary>Returns the node's peak resident memory; null if the node has ended.</summary>
    internal long? ReadPeakMebibytes()
    {
        var line = RunDocker("exec", _name, "grep", "VmHWM", "/proc/1/status");
        return line is null ? null : long.Parse(string.Concat(line.Where(char.IsAsciiDigit)), null) / 1024;
    }

    public ValueTask DisposeAsync()
    {
        RunDocker("rm", "--force", _name);
        return ValueTask.CompletedTask;
    }

    /// <summary>Returns the output of a command; null if the command fails, or Docker is not installed.</summary>
    private static string? RunDocker(params string[] arguments)
    {
        try
        {
            var start = new ProcessStartInfo("docker", arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
            using var process = Process.Start(start)!;
            process.BeginErrorReadLine();
            var output = process.StandardOutput.ReadToEnd();
            process.WaitForExit();
            return process.ExitCode == 0 ? output : null;
        }
        catch (Win32Exception)
        {
            return null;
        }
    }
}
