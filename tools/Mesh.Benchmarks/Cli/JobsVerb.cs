using System.CommandLine;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Jobs;
using Mesh.Benchmarks.Processes;
using Mesh.Benchmarks.Reports;

namespace Mesh.Benchmarks.Cli;

/// <summary><c>jobs</c>: workflows of one step under a concurrency limit, beside Hangfire with the same number of workers.</summary>
internal static class JobsVerb
{
    private const int QuickJobs = 100;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    private static readonly Option<int> Count = Options.Number("--jobs", "The number of jobs in each round.", 10_000);
    private static readonly Option<int> WarmUp = Options.Number("--warm-up", "The number of jobs before the first round.", 5_000);
    private static readonly Option<int> Rounds = Options.Number("--rounds", "How often each contender is measured.", 3);
    private static readonly Option<bool> Quick = Options.Flag("--quick", "Checks only that the benchmark runs.");
    private static readonly Option<FileInfo?> Document = Options.Document();

    internal static Command Command { get; } = Create();

    private static Command Create()
    {
        var command = new Command("jobs", "Background jobs with a concurrency limit in PostgreSQL, beside Hangfire.")
        {
            Count, WarmUp, Rounds, Quick, Document,
        };
        command.SetAction(async (result, cancellationToken) =>
            Report.Write(await RunAsync(result, cancellationToken), result.GetValue(Document)));
        return command;
    }

    private static async Task<Findings> RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var (count, warmUp, rounds) = result.GetValue(Quick)
            ? (QuickJobs, 1, 1)
            : (result.GetValue(Count), result.GetValue(WarmUp), result.GetValue(Rounds));
        await using var mesh = await ContenderCluster.StartAsync(MeshContender.Jobs, nodes: 1, Plan.Timeout);
        await using var hangfire = await ContenderCluster.StartAsync(HangfireContender.Jobs, nodes: 1, Plan.Timeout);
        await MeasureBothAsync(warmUp);
        var samples = new List<(JobTimes Mesh, JobTimes Hangfire)>();
        for (var round = 0; round < rounds; round++)
        {
            samples.Add(await MeasureBothAsync(count));
        }

        return new(
            [
                "# Background jobs",
                "",
                .. Surroundings.Lines(),
                DurableReport.DatabaseLine,
                $"- load: {RunJobs.Producers} producers enqueue {count:N0} empty jobs while the jobs run; one process for each contender",
                $"- method: a warm-up of {warmUp:N0} jobs, and then {rounds} rounds for each contender in turn; a range covers the rounds",
                "",
                .. Contestants.WithJobs.Select(contender => $"- **{contender.Name}**: {contender.Description}"),
                "",
                .. Report.Head("figure", "Mesh", "Hangfire", "Mesh / Hangfire"),
                CreateRow("jobs enqueued per second", times => count / times.EnqueuedSeconds),
                CreateRow("jobs run per second", times => count / times.Seconds),
            ],
            IsWhole: true);

        async Task<(JobTimes, JobTimes)> MeasureBothAsync(int jobs) => (
            await MeasureAsync(MeshContender.Jobs.Name, mesh, jobs, cancellationToken),
            await MeasureAsync(HangfireContender.Jobs.Name, hangfire, jobs, cancellationToken));

        string CreateRow(string title, Func<JobTimes, double> figure) => Report.Row(
            title,
            Spread.Of(samples.Select(sample => figure(sample.Mesh))).ToRange("N0"),
            Spread.Of(samples.Select(sample => figure(sample.Hangfire))).ToRange("N0"),
            Spread.Of(samples.Select(sample => figure(sample.Mesh) / figure(sample.Hangfire))).ToRange("N2"));
    }

    private static async Task<JobTimes> MeasureAsync(string name, ContenderCluster cluster, int jobs, CancellationToken cancellationToken)
    {
        var times = await cluster.Nodes[0].AskAsync<JobTimes>(new RunJobs(jobs), Patience).WaitAsync(cancellationToken);
        Console.Error.WriteLine($"{name}: {jobs:N0} jobs were enqueued after {times.EnqueuedSeconds:N1} s, and ran in {times.Seconds:N1} s");
        return times;
    }
}
