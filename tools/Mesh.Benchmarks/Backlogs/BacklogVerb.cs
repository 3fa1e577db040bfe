using System.Collections.Immutable;
using System.CommandLine;
using Mesh.Benchmarks.Cli;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Jobs;
using Mesh.Benchmarks.Reports;

namespace Mesh.Benchmarks.Backlogs;

/// <summary><c>backlog</c>: what a backlog of jobs or messages costs, with one subcommand for each measurement.</summary>
internal static class BacklogVerb
{
    private const int QuickSize = 500;

    internal static Command Command { get; } = new("backlog", "What a backlog of jobs or messages in PostgreSQL costs.")
    {
        Create(
            new("workers", $"How busy {IJobNode.Workers} workers are with jobs of {CreateBacklog.JobMilliseconds} ms, beside Hangfire."),
            [MeshContender.Jobs, MeshContender.Workers, HangfireContender.Polling],
            defaultSize: 100_000,
            run => run.MeasureWorkersAsync()),
        Create(
            new("waiting", "The commits of a node with waiting jobs, and of an idle node."),
            [MeshContender.Jobs, MeshContender.Workers],
            defaultSize: 200_000,
            run => run.MeasureWaitingAsync()),
        Create(
            new("queries", $"{MeasureQueries.PerSecond} queries of the application per second, while messages write a table."),
            [MeshContender.TableMessages],
            defaultSize: 20_000,
            run => run.MeasureQueriesAsync()),
        Create(
            new("disk", "The WAL and the disk space of one message or job."),
            [MeshContender.Messages, MeshContender.Workers, MeshContender.Jobs],
            defaultSize: 5_000,
            run => run.MeasureDiskAsync(),
            hasWindow: false),
    };

    private static Command Create(
        Command command,
        ImmutableArray<IContender> known,
        int defaultSize,
        Func<BacklogRun, Task<List<string[]>>> measure,
        bool hasWindow = true)
    {
        var names = Options.List("--contenders", "The contenders.", Contestants.Names(known, ","));
        names.Validators.Add(Options.All("--contenders", name => known.Any(one => one.Name == name), Contestants.Names(known, ", ")));
        var size = Options.Number("--size", "The number of jobs or messages.", defaultSize);
        var seconds = Options.Seconds("--seconds", "The duration of each sample.", 10);
        var quick = Options.Flag("--quick", "Checks only that the benchmark runs.");
        var document = Options.Document();
        Option[] options = hasWindow ? [names, size, seconds, quick, document] : [names, size, quick, document];
        Array.ForEach(options, command.Add);
        command.SetAction(async (result, cancellationToken) =>
        {
            BenchmarkServer.MaxConnections = BenchmarkServer.DefaultMaxConnections;
            IContender[] contenders = [.. result.GetValue(names)!.Split(',').Distinct().Select(Contestants.Find)];
            var (count, window) = result.GetValue(quick) ? (QuickSize, 1) : (result.GetValue(size), result.GetValue(seconds));
            var table = await measure(new BacklogRun(contenders, count, TimeSpan.FromSeconds(window), cancellationToken));
            ImmutableArray<string> lines =
            [
                $"# {command.Description!.TrimEnd('.')}",
                "",
                .. Surroundings.Lines(),
                $"- database: {BenchmarkServer.Version} on the same machine, with default settings",
                $"- jobs or messages: {count:N0}{(hasWindow ? $"; each sample takes {window} s" : "")}",
                "",
                .. contenders.Select(contender => $"- **{contender.Name}**: {contender.Description}"),
                "",
                .. Report.Head(table[0]),
                .. table.Skip(1).Select(Report.Row),
            ];
            return Report.Write(new(lines, IsWhole: true), result.GetValue(document));
        });
        return command;
    }
}
