using System.Diagnostics;
using System.Text.Json;
using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Starts;

/// <summary>The cost of one start.</summary>
/// <param name="Seconds">The time until the first reply.</param>
/// <param name="CpuSeconds">The CPU time of the process until the first reply.</param>
/// <param name="CpuSecondsWithStop">The CPU time of the process until the contender has stopped.</param>
internal readonly record struct StartSample(double Seconds, double CpuSeconds, double CpuSecondsWithStop);

/// <summary>A new process that starts and stops one contender several times. Its first start is cold.</summary>
internal static class StartProcess
{
    internal const string Verb = "starts-process";

    /// <summary>Runs such a process from the build in a folder, and returns a sample for each start.</summary>
    internal static async Task<StartSample[]> MeasureAsync(
        StartContender contender, string folder, int starts, CancellationToken cancellationToken)
    {
        using var database = contender.IsReplica ? new ClusterDatabase("starts") : null;
        var state = Directory.CreateTempSubdirectory("mesh-starts-");
        var start = LocalProgram.Of(
            Path.Combine(folder, LocalProgram.File), [Verb, "--contenders", contender.Name, "--starts", $"{starts}"]);
        start.RedirectStandardOutput = true;
        start.Environment["XDG_STATE_HOME"] = state.FullName;
        start.Environment["MESH_CLUSTER_POSTGRES"] = database?.ConnectionString;
        start.Environment["DOTNET_gcServer"] = "0"; // as in a test project
        using var process = Process.Start(start)!;
        try
        {
            var output = await process.StandardOutput.ReadToEndAsync(cancellationToken);
            await process.WaitForExitAsync(cancellationToken);
            return process.ExitCode == 0
                ? JsonSerializer.Deserialize<StartSample[]>(output.Split('\n').Single(HasSamples))!
                : throw new NodeFailedException(contender.Name, $"exited with code {process.ExitCode}: {output}");
        }
        finally
        {
            process.Kill();
            state.Delete(recursive: true);
        }
    }

    /// <summary>Runs the starts in this process, and prints their samples.</summary>
    internal static async Task RunAsync(StartContender contender, int starts)
    {
        var samples = new StartSample[starts];
        for (var index = 0; index < starts; index++)
        {
            var (began, cpuBefore) = (Stopwatch.GetTimestamp(), GetCpuSeconds());
            var sample = default(StartSample);
            await contender.RunAsync(() => sample = new(Stopwatch.GetElapsedTime(began).TotalSeconds, GetCpuSeconds() - cpuBefore, 0));
            samples[index] = sample with { CpuSecondsWithStop = GetCpuSeconds() - cpuBefore };
        }

        Console.WriteLine(JsonSerializer.Serialize(samples));
    }

    /// <summary>Returns whether a line has the samples. A contender may write log lines to the same output.</summary>
    private static bool HasSamples(string line) => line.StartsWith("[{", StringComparison.Ordinal);

    private static double GetCpuSeconds() => Environment.CpuUsage.TotalTime.TotalSeconds;
}
