using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Jobs;

namespace Mesh.Benchmarks.Reports;

/// <summary>A run of <c>jobs</c> as a document.</summary>
internal static class JobsReport
{
    /// <param name="contenders">The contenders. Each is compared with the last.</param>
    /// <param name="samples">The rounds, in the order in which they were measured.</param>
    /// <param name="warmUps">The number of jobs before the first round, for each contender's name.</param>
    internal static Findings Create(
        IReadOnlyList<IContender> contenders, IReadOnlyList<JobSample> samples, IReadOnlyDictionary<string, int> warmUps)
    {
        var rounds = samples.ToLookup(sample => (sample.Load, sample.Contender));
        string[] faults = [.. samples.Select(sample => sample.FindFault()).OfType<string>()];
        var rows =
            from load in samples.Select(sample => sample.Load).Distinct()
            from contender in contenders
            select CreateRow([.. rounds[(load, contender.Name)]], rounds[(load, contenders[^1].Name)]);
        return new(
            [
                "# Background jobs",
                "",
                .. Surroundings.Lines(),
                DurableReport.DatabaseLine,
                $"- load: {RunJobs.Producers} producers enqueue jobs while the jobs run; one process per contender",
                "- method: a warm-up with empty jobs, and then rounds in which the contenders get each load in turn; a range covers the rounds",
                JobRetention.Current is { } retention
                    ? $"- deletion: {retention.KeepFor.TotalSeconds:N0} s after a job's end; jobs/s counts until the last job has run,"
                        + " and the CPU times count until the last job is deleted"
                    : "- deletion: not included",
                "",
                .. contenders.Select(contender =>
                    $"- **{contender.Name}**: {contender.Description}; a warm-up of {warmUps[contender.Name]:N0} jobs"),
                "",
                .. Report.Head(
                    "load", "contender", "jobs", "jobs/s", $"contender / {contenders[^1].Name}", "enqueued/s", "process's CPU µs per job",
                    "PostgreSQL's CPU µs per job", "most jobs at a time", "CPUs used by other processes"),
                .. rows,
                "",
                .. Report.Faults(faults),
            ],
            IsWhole: faults.Length == 0);
    }

    private static string CreateRow(JobSample[] own, IEnumerable<JobSample> reference)
    {
        return Report.Row(
            $"{own[0].Load}",
            own[0].Contender,
            $"{own[0].Count:N0}",
            Format(sample => sample.PerSecond, "N0"),
            Spread.Of(own.Zip(reference, (sample, other) => sample.PerSecond / other.PerSecond)).ToRange("N2"),
            Format(sample => sample.EnqueuedPerSecond, "N0"),
            Format(sample => sample.NodeMicroseconds, "N0"),
            Format(sample => sample.DatabaseMicroseconds, "N0"),
            $"{own.Max(sample => sample.Results.MaxRunning)}",
            Format(sample => sample.OtherProcessors, "N2"));

        string Format(Func<JobSample, double> figure, string format) => Spread.Of(own.Select(figure)).ToRange(format);
    }
}
