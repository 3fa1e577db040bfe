using System.CommandLine;
using System.Diagnostics;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Jobs;
using Mesh.Benchmarks.Processes;
using Mesh.Benchmarks.Reports;

namespace Mesh.Benchmarks.Cli;

/// <summary><c>jobs</c>: workflows of one step under a concurrency limit, beside Hangfire with the same number of workers.</summary>
internal static class JobsVerb
{
    private const int QuickJobs = 60;
    private const int MaxJobMilliseconds = 1_000;

    private static readonly TimeSpan MeasurementTimeout = TimeSpan.FromMinutes(10);

    private static readonly Option<string> Contenders = Options.List(
        "--contenders",
        "The contenders. The first is compared with the others.",
        $"{MeshContender.Jobs.Name},{HangfireContender.Polling.Name}");

    private static readonly Option<string> Latency = LoopOptions.CreateLatencies("0,2");
    private static readonly Option<string> Duration = Options.List("--duration", "The milliseconds that each job takes.", "0,20");
    private static readonly Option<int> Count = Options.Number("--jobs", "The number of jobs in each measurement.", 10_000);
    private static readonly Option<int> WarmUp = Options.Number("--warm-up", "The number of jobs before the first round.", 10_000);
    private static readonly Option<int> Rounds = Options.Number("--rounds", "How often each contender gets each load.", 3);

    private static readonly Option<int> KeepFor = Options.Number(
        "--keep-for", "The seconds after which Mesh deletes an ended job. Use one contender, so that its rounds follow each other.", 604_800);

    private static readonly Option<bool> DeleteSingly = Options.Flag("--delete-singly", "With --keep-for: switches the bulk deletion off.");

    private static readonly Option<bool> HoldVacuum = Options.Flag(
        "--hold-vacuum", "Keeps a transaction open after the first round, and prints the buffers that each job reads.");

    private static readonly Option<bool> Quick = Options.Flag("--quick", "Checks only that the benchmark runs.");
    private static readonly Option<FileInfo?> Document = Options.Document();

    internal static Command Command { get; } = Create();

    private static Command Create()
    {
        Contenders.Validators.Add(Options.All(
            "--contenders", name => Contestants.WithJobs.Any(known => known.Name == name), Contestants.Names(Contestants.WithJobs, ", ")));
        Duration.Validators.Add(Options.All(
            "--duration",
            text => int.TryParse(text, out var number) && number is >= 0 and <= MaxJobMilliseconds,
            $"whole numbers from 0 to {MaxJobMilliseconds:N0}"));
        var command = new Command("jobs", "Background jobs with a concurrency limit in PostgreSQL, beside Hangfire.")
        {
            Contenders, Latency, Duration, Count, WarmUp, Rounds, KeepFor, DeleteSingly, HoldVacuum, Quick, Document,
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
        IContender[] contenders = [.. result.GetValue(Contenders)!.Split(',').Distinct().Select(Contestants.Find)];
        var loads =
            from latency in LoopOptions.ParseNumbers(result.GetValue(Latency))
            from duration in LoopOptions.ParseNumbers(result.GetValue(Duration))
            select new JobLoad(latency, duration);
        BenchmarkServer.PlanLatencies(loads.Select(load => load.LatencyMilliseconds));
        JobRetention.Current = result.GetResult(KeepFor) is { Implicit: false }
            ? new(TimeSpan.FromSeconds(result.GetValue(KeepFor)), result.GetValue(DeleteSingly))
            : null;
        var clusters = new List<(string Name, ContenderCluster Cluster)>();
        LongTransaction? longTransaction = null;
        try
        {
            foreach (var contender in contenders)
            {
                var cluster = await ContenderCluster.StartAsync(contender, nodes: 1, Plan.Timeout);
                clusters.Add((contender.Name, cluster));
                await MeasureAsync(contender.Name, cluster.Nodes[0], new(0, 0), warmUp, cancellationToken);
            }

            var samples = new List<JobSample>();
            for (var round = 0; round < rounds; round++, clusters.Reverse())
            {
                foreach (var (load, (name, cluster)) in loads.SelectMany(load => clusters.Select(turn => (load, turn))))
                {
                    long? buffers = result.GetValue(HoldVacuum) ? LongTransaction.CountBuffers() : null;
                    samples.Add(await MeasureAsync(name, cluster.Nodes[0], load, count, cancellationToken));
                    if (buffers is not null)
                    {
                        Console.Error.WriteLine($"{name}, {load}: {(LongTransaction.CountBuffers() - buffers) / count:N0} buffers per job");
                    }
                }

                longTransaction ??= result.GetValue(HoldVacuum) ? new() : null;
            }

            return JobsReport.Create(contenders, samples, warmUp);
        }
        finally
        {
            longTransaction?.Dispose();
            BenchmarkServer.SetLatency(TimeSpan.Zero);
            await Task.WhenAll(clusters.Select(turn => turn.Cluster.DisposeAsync().AsTask()));
        }
    }

    private static async Task<JobSample> MeasureAsync(
        string name, NodeProcess node, JobLoad load, int count, CancellationToken cancellationToken)
    {
        BenchmarkServer.SetLatency(TimeSpan.FromMilliseconds(load.LatencyMilliseconds));
        var watch = Stopwatch.StartNew();
        var before = ReadProcessorSeconds(node);
        var results = await node.AskAsync<JobResults>(new RunJobs(count, load.JobMilliseconds), MeasurementTimeout)
            .WaitAsync(cancellationToken);
        var after = ReadProcessorSeconds(node);
        var (own, database) = (after.Node - before.Node, after.Database - before.Database);
        var sample = new JobSample(name, load, count, results)
        {
            NodeMicroseconds = own * 1e6 / count,
            DatabaseMicroseconds = database * 1e6 / count,
            OtherProcessors = Math.Max(0, after.Machine - before.Machine - own - database) / watch.Elapsed.TotalSeconds,
        };
        Console.Error.WriteLine(
            $"{name}, {load}: {count:N0} jobs, {sample.PerSecond:N0}/s, enqueued {sample.EnqueuedPerSecond:N0}/s,"
            + $" CPU {sample.NodeMicroseconds:N0} + {sample.DatabaseMicroseconds:N0} us, at most {results.MaxRunning} at a time"
            + (results.Kept is { } kept ? $", {kept:N0} ended jobs kept" : ""));
        return sample;
    }

    private static (double Node, double Database, double Machine) ReadProcessorSeconds(NodeProcess node) => (
        Footprint.ProcessorSeconds([node.Id]),
        BenchmarkServer.ProcessId is { } server ? Footprint.FamilySeconds(server) : 0,
        Footprint.MachineSeconds());
}
