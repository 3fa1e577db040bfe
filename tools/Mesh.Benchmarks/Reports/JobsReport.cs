using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Jobs;

namespace Mesh.Benchmarks.Reports;

/// <summary>A run of <c>jobs</c> as a document.</summary>
internal static class JobsReport
{
    /// <param name="contenders">The contenders. The first is compared with each of the others.</param>
    /// <param name="samples">The rounds, in the order in which they were measured.</param>
    /// <param name="warmUp">The number of jobs before the first round.</param>
    internal static Findings Create(IReadOnlyList<IContender> contenders, IReadOnlyList<JobSample> samples, int warmUp)
    {
        var rounds = samples.ToLookup(sample => (sample.Load, sample.Contender));
        string[] faults = [.. samples.Select(sample => sample.FindFault()).OfType<string>()];
        var rows =
            from load in samples.Select(sample => sample.Load).Distinct()
            from contender in contenders
            select CreateRow([.. rounds[(load, contender.Name)]], rounds[(load, contenders[0].Name)]);
        return new(
            [
                "# Background jobs",
                "",
                .. Surroundings.Lines(),
                DurableReport.DatabaseLine,
                $"- load: {RunJobs.Producers} producers enqueue {samples[0].Count:N0} jobs while the jobs run; one process per contender",
                $"- method: a warm-up of {warmUp:N0} empty jobs, and then rounds in which the contenders get each load in turn;"
                    + " a range covers the rounds",
                "",
                .. contenders.Select(contender => $"- **{contender.Name}**: {contender.Description}"),
                "",
                .. Report.Head(
                    "load", "contender", "jobs/s", $"{contenders[0].Name} / contender", "enqueued/s", "process's CPU µs per job",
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
            Format(sample => sample.PerSecond, "N0"),
            Spread.Of(reference.Zip(own, (first, other) => first.PerSecond / other.PerSecond)).ToRange("N2"),
            Format(sample => sample.EnqueuedPerSecond, "N0"),
            Format(sample => sample.NodeMicroseconds, "N0"),
            Format(sample => sample.DatabaseMicroseconds, "N0"),
            $"{own.Max(sample => sample.Results.MaxRunning)}",
            Format(sample => sample.OtherProcessors, "N2"));

        string Format(Func<JobSample, double> figure, string format) => Spread.Of(own.Select(figure)).ToRange(format);
    }
}
