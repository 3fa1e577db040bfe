namespace Mesh.Workflows;

/// <summary>The settings of a limit, which applies to steps across the whole cluster. Set at least one of them.</summary>
public sealed class LimitOptions
{
    /// <summary>The maximum number of steps that run at the same time, from 1 to 10,000. With null, it is 10,000.</summary>
    public int? Concurrency { get; set; }

    /// <summary>The maximum number of steps with the same <see cref="StepOptions.Partition"/> that run at the same time.</summary>
    public int? ConcurrencyPerPartition { get; set; }

    /// <summary>The maximum number of attempts that the limit lets begin within a period; null for any number.</summary>
    public LimitRate? Rate { get; set; }
}

/// <summary>A number of attempts within any period of a given length (a sliding window).</summary>
/// <param name="Count">The number of attempts, of at least 1.</param>
/// <param name="Period">The length of the period, from one second to 31 days.</param>
public sealed record LimitRate(int Count, TimeSpan Period);
