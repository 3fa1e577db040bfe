using System.Text.Json;

namespace Mesh.Benchmarks.Jobs;

/// <summary>How long the contenders keep the jobs that have ended. An environment variable passes this to the nodes' processes.</summary>
/// <param name="KeepFor">A workflow's <c>KeepFor</c> and a Hangfire job's expiration, which may be below their usual minimums.</param>
/// <param name="DeletesSingly">Whether Mesh's bulk deletion is switched off.</param>
internal sealed record JobRetention(TimeSpan KeepFor, bool DeletesSingly)
{
    private const string Variable = "BENCHMARKS_JOB_RETENTION";

    /// <summary>Jobs leave memory before they are deleted, as they do with the default settings.</summary>
    internal static TimeSpan PassivateAfter { get; } = TimeSpan.FromSeconds(1);

    /// <summary>Null for the default settings.</summary>
    internal static JobRetention? Current
    {
        get => Environment.GetEnvironmentVariable(Variable) is { } json ? JsonSerializer.Deserialize<JobRetention>(json) : null;
        set => Environment.SetEnvironmentVariable(Variable, value is null ? null : JsonSerializer.Serialize(value));
    }
}
