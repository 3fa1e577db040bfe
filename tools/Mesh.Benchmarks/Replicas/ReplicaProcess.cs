using System.Diagnostics;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Replicas;

/// <summary>A process that runs <see cref="ReplicaProgram"/>. Disposal kills it. Linux only.</summary>
internal sealed class ReplicaProcess : IDisposable
{
    private readonly Process _process;
    private readonly Dictionary<string, double> _compilerSeconds = [];

    internal ReplicaProcess(string build, string connectionString, int services)
    {
        var port = FreePorts.Next(3);
        var start = LocalProgram.Of(Path.Combine(build, LocalProgram.File), [ReplicaProgram.Verb]);
        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        start.Environment[ReplicaProgram.ServicesVariable] = $"{services}";
        start.Environment["MESH_CLUSTER_POSTGRES"] = connectionString;
        start.Environment["MESH_NODE_NAME"] = $"replica{port}";
        start.Environment["MESH_HOSTNAME"] = "127.0.0.1";
        start.Environment["MESH_PORT"] = $"{port}";
        start.Environment["MESH_DATA_PORT"] = $"{port + 1}";
        start.Environment["MESH_PBM_PORT"] = $"{port + 2}";
        start.Environment["DOTNET_gcServer"] = "0"; // the replicas share the processors
        start.Environment["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0"; // as Mesh's package sets it
        _process = Process.Start(start)!;
    }

    internal bool HasExited => _process.HasExited;

    internal long ResidentBytes => Footprint.ResidentBytes(_process.Id);

    /// <summary>Returns the directory of each thread.</summary>
    internal string[] ListThreads() => Directory.GetDirectories($"/proc/{_process.Id}/task");

    /// <summary>Returns the healthy members that the ready replica sees, and its processor time; null if the process has exited.</summary>
    internal async Task<(int Members, double Seconds)?> AskAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _process.StandardInput.WriteLineAsync();
        }
        catch (IOException)
        {
            return null;
        }

        if (await _process.StandardOutput.ReadLineAsync(cancellationToken) is not { } line)
        {
            return null;
        }

        var words = line.Split(' ');
        return (int.Parse(words[0], null), TimeSpan.FromTicks(long.Parse(words[1], null)).TotalSeconds);
    }

    /// <summary>Returns the processor time of the JIT compiler's background threads that this method has seen so far.</summary>
    /// <remarks>Such a thread exits after 4 s without work, so a measurement must call this method more often than that.</remarks>
    internal double SampleCompilerSeconds()
    {
        foreach (var thread in ListThreads())
        {
            try
            {
                if (File.ReadAllText($"{thread}/comm").StartsWith(".NET Tiered", StringComparison.Ordinal))
                {
                    _compilerSeconds[thread] = long.Parse(File.ReadAllText($"{thread}/schedstat").Split(' ')[0], null) / 1e9;
                }
            }
            catch (IOException)
            {
                // The thread has just exited.
            }
        }

        return _compilerSeconds.Values.Sum();
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }
}
