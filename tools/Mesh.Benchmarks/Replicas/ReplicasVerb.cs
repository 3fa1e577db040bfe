using System.Collections.Immutable;
using System.CommandLine;
using Mesh.Benchmarks.Cli;
using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Idle;
using Mesh.Benchmarks.Processes;
using Mesh.Benchmarks.Reports;

namespace Mesh.Benchmarks.Replicas;

/// <summary><c>replicas</c>: what replica processes cost as their cluster grows, with one subcommand for each measurement.</summary>
internal static class ReplicasVerb
{
    internal static Command Command { get; } = new("replicas", "What replica processes cost as their cluster grows. Linux only.")
    {
        Create(
            new("idle", "What each idle replica uses, while one cluster grows from size to size."),
            Options.List("--sizes", "The sizes of the cluster.", "1,3,10,20"),
            ReplicasRun.IdleColumns,
            defaultSeconds: 10,
            (run, build, sizes) => run.MeasureIdleAsync(build, sizes)),
        Create(
            new("join", $"The processor time of one join into a cluster of {ReplicasRun.SizeBeforeJoin}, including one window after the join."),
            Options.List("--services", "The numbers of stored services.", "1,60"),
            ReplicasRun.JoinColumns,
            defaultSeconds: 3,
            (run, build, services) => run.MeasureJoinsAsync(build, services)),
    };

    private static Command Create(
        Command command, Option<string> counts, string[] columns, double defaultSeconds, Func<ReplicasRun, string, int[], Task> measure)
    {
        counts.Validators.Add(Options.All(counts.Name, text => int.TryParse(text, out var count) && count > 0, "whole numbers from 1"));
        var builds = Options.List("--builds", "The folders of the builds that take turns in each round.", AppContext.BaseDirectory);
        builds.Validators.Add(Options.All(
            builds.Name, folder => File.Exists(Path.Combine(folder, LocalProgram.File)), $"folders that contain {LocalProgram.File}"));
        var rounds = Options.Number("--rounds", "How often each build is measured.", 1);
        var step = Options.Number("--step", "The maximum number of replicas that start at once.", 20);
        var settle = Options.Seconds("--settle", "The pause between the last join and the first window.", 30);
        var seconds = Options.Seconds("--seconds", "The duration of each window.", defaultSeconds);
        var windows = Options.Number("--windows", "The number of windows in which the idle cluster is measured.", 3);
        var jitTimeout = Options.JitTimeout();
        var quick = Options.Flag("--quick", "Checks only that the benchmark runs.");
        var document = Options.Document();
        Option[] options = [counts, builds, rounds, step, settle, seconds, windows, jitTimeout, quick, document];
        Array.ForEach(options, command.Add);
        command.SetAction(async (result, cancellationToken) =>
        {
            BenchmarkServer.MaxConnections = BenchmarkServer.DefaultMaxConnections;
            var isQuick = result.GetValue(quick);
            var pause = TimeSpan.FromSeconds(isQuick ? 1 : result.GetValue(settle));
            var window = TimeSpan.FromSeconds(isQuick ? 1 : result.GetValue(seconds));
            var maxJitWait = TimeSpan.FromSeconds(isQuick ? 0 : result.GetValue(jitTimeout));
            int[] values = [.. result.GetValue(counts)!.Split(',').Select(text => int.Parse(text, null)).Order()];
            var run = new ReplicasRun(pause, window, result.GetValue(windows), maxJitWait, result.GetValue(step), cancellationToken);
            var faults = new List<string>();
            foreach (var build in Enumerable.Range(0, result.GetValue(rounds)).SelectMany(_ => result.GetValue(builds)!.Split(',')))
            {
                try
                {
                    await measure(run, Path.GetFullPath(build), isQuick ? values[..1] : values);
                }
                catch (Exception exception) when (exception is NodeFailedException or IOException) // an exited replica has no files in /proc
                {
                    faults.Add(exception.Message);
                }
            }

            ImmutableArray<string> lines =
            [
                $"# {command.Description!.TrimEnd('.')}",
                "",
                .. Surroundings.Lines(),
                $"- database: {BenchmarkServer.Version} on the same machine, with default settings",
                $"- idle: {result.GetValue(windows)} windows of {window.TotalSeconds} s, from {pause.TotalSeconds} s after the last join",
                $"- JIT: {QuietWindows.Describe(maxJitWait)}",
                "",
                .. Report.Head(columns),
                .. run.Rows,
                "",
                .. Report.Faults(faults),
            ];
            return Report.Write(new(lines, IsWhole: faults.Count == 0), result.GetValue(document));
        });
        return command;
    }
}
