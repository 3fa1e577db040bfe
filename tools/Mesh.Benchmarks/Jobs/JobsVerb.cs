using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Mesh.Benchmarks.Cli;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Processes;
using Mesh.Benchmarks.Reports;

namespace Mesh.Benchmarks.Jobs;

/// <summary><c>jobs</c>: light jobs and workflows of one step, beside Hangfire with the same number of workers.</summary>
internal static class JobsVerb
{
    private const int QuickJobs = 60;
    private const int MaxJobMilliseconds = 1_000;

    private static readonly TimeSpan MeasurementTimeout = TimeSpan.FromMinutes(10);

    private static readonly Option<string> Contenders = Options.List(
        "--contenders",
        "The contenders. Each is compared with the last.",
        $"{MeshContender.LightJobs.Name},{MeshContender.Workers.Name},{HangfireContender.Polling.Name}");

    private static readonly Option<string> Latency = LoopOptions.CreateLatencies("0,2");
    private static readonly Option<string> Duration = Options.List("--duration", "The milliseconds that each job takes.", "0,20");

    private static readonly Option<string> Count = Options.List(
        "--jobs", "The number of jobs in each measurement: one number, or one for each contender.", "10000");

    private static readonly Option<string> WarmUp = Options.List(
        "--warm-up", "The number of jobs before the first round: one number, or one for each contender.", "10000");

    private static readonly Option<int> Rounds = Options.Number("--rounds", "How often each contender gets each load.", 3);
    private static readonly Option<int> KeepFor = Options.Number("--keep-for", "The seconds after which an ended job is deleted.", 2);
    private static readonly Option<bool> NoDeletion = Options.Flag("--no-deletion", "Keeps ended jobs, as the default settings do.");
    private static readonly Option<bool> DeleteSingly = Options.Flag("--delete-singly", "Switches Mesh's bulk deletion of workflows off.");
    private static readonly Option<bool> Statements = Options.Flag("--statements", "Prints the statements and transactions for each job.");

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
        foreach (var option in new[] { Count, WarmUp })
        {
            option.Validators.Add(Options.All(option.Name, text => int.TryParse(text, out var number) && number > 0, "whole numbers above 0"));
        }

        var command = new Command("jobs", "Background jobs in PostgreSQL, beside Hangfire with the same number of workers.")
        {
            Contenders, Latency, Duration, Count, WarmUp, Rounds, KeepFor, NoDeletion, DeleteSingly, Statements, HoldVacuum, Quick, Document,
        };
        command.SetAction(async (result, cancellationToken) =>
            Report.Write(await RunAsync(result, cancellationToken), result.GetValue(Document)));
        return command;
    }

    private static async Task<Findings> RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        IContender[] contenders = [.. result.GetValue(Contenders)!.Split(',').Distinct().Select(Contestants.Find)];
        var (counts, warmUps, rounds) = result.GetValue(Quick)
            ? (AssignNumbers($"{QuickJobs}", contenders), AssignNumbers("1", contenders), 1)
            : (AssignNumbers(result.GetValue(Count)!, contenders), AssignNumbers(result.GetValue(WarmUp)!, contenders), result.GetValue(Rounds));
        var loads =
            from latency in LoopOptions.ParseNumbers(result.GetValue(Latency))
            from duration in LoopOptions.ParseNumbers(result.GetValue(Duration))
            select new JobLoad(latency, duration);
        BenchmarkServer.PlanLatencies(loads.Select(load => load.LatencyMilliseconds));
        JobRetention.Current = result.GetValue(NoDeletion)
            ? null
            : new(TimeSpan.FromSeconds(result.GetValue(KeepFor)), result.GetValue(DeleteSingly));
        if (result.GetValue(Statements))
        {
            StatementProfile.Plan();
        }

        var clusters = new List<(string Name, ContenderCluster Cluster)>();
        LongTransaction? longTransaction = null;
        try
        {
            foreach (var contender in contenders)
            {
                var cluster = await ContenderCluster.StartAsync(contender, nodes: 1, Plan.Timeout);
                clusters.Add((contender.Name, cluster));
                await MeasureAsync(contender.Name, cluster.Nodes[0], new(0, 0), warmUps[contender.Name], cancellationToken);
            }

            var samples = new List<JobSample>();
            for (var round = 0; round < rounds; round++, clusters.Reverse())
            {
                foreach (var (load, (name, cluster)) in loads.SelectMany(load => clusters.Select(turn => (load, turn))))
                {
                    var count = counts[name];
                    var profile = result.GetValue(Statements) ? new StatementProfile() : null;
                    long? buffers = result.GetValue(HoldVacuum) ? LongTransaction.CountBuffers() : null;
                    samples.Add(await MeasureAsync(name, cluster.Nodes[0], load, count, cancellationToken));
                    if (buffers is not null)
                    {
                        Console.Error.WriteLine($"{name}, {load}: {(LongTransaction.CountBuffers() - buffers) / count:N0} buffers per job");
                    }

                    if (profile is not null)
                    {
                        Console.Error.WriteLine(string.Join(Environment.NewLine, profile.Describe(count)));
                    }
                }

                longTransaction ??= result.GetValue(HoldVacuum) ? new() : null;
            }

            return JobsReport.Create(contenders, samples, warmUps);
        }
        finally
        {
            longTransaction?.Dispose();
            BenchmarkServer.SetLatency(TimeSpan.Zero);
            await Task.WhenAll(clusters.Select(turn => turn.Cluster.DisposeAsync().AsTask()));
        }
    }

    /// <summary>Returns a number for each contender's name. The last number of the list also applies to all further contenders.</summary>
    private static Dictionary<string, int> AssignNumbers(string list, IContender[] contenders)
    {
        int[] numbers = [.. list.Split(',').Select(number => int.Parse(number, CultureInfo.InvariantCulture))];
        return contenders.Index().ToDictionary(pair => pair.Item.Name, pair => numbers[Math.Min(pair.Index, numbers.Length - 1)]);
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
            + (results.Deletion is { } late ? $", the last {late.Jobs:N0} deleted in {late.Seconds:N1} s" : ""));
        return sample;
    }

    private static (double Node, double Database, double Machine) ReadProcessorSeconds(NodeProcess node) => (
        Footprint.ProcessorSeconds([node.Id]),
        BenchmarkServer.ProcessId is { } server ? Footprint.FamilySeconds(server) : 0,
        Footprint.MachineSeconds());
}
