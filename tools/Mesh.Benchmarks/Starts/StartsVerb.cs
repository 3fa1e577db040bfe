using System.CommandLine;
using Mesh.Benchmarks.Cli;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Reports;

namespace Mesh.Benchmarks.Starts;

/// <summary><c>starts</c>: measures cold and warm starts of test clusters and nodes, in turn with those of Orleans.</summary>
internal static class StartsVerb
{
    private static readonly string Names = string.Join(',', StartContender.All.Select(contender => contender.Name));
    private static readonly Option<string> Contenders = Options.List("--contenders", "What to start.", Names);
    private static readonly Option<int> Rounds = Options.Number("--rounds", "The number of processes for each contender.", 3);
    private static readonly Option<int> StartCount = Options.Number("--starts", "The number of starts in each process.", 8, least: 2);
    private static readonly Option<bool> Quick = Options.Flag("--quick", "Checks only that the benchmark runs.");
    private static readonly Option<FileInfo?> Document = Options.Document();

    private static readonly Option<DirectoryInfo?> Former =
        new("--former") { Description = "Another build of this program, which also runs Mesh's contenders.", HelpName = "FOLDER" };

    internal static Command Command { get; } = Create();

    internal static Command ProcessCommand { get; } = CreateProcessCommand();

    private static async Task<Findings> RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var (rounds, starts) = result.GetValue(Quick) ? (1, 2) : (result.GetValue(Rounds), result.GetValue(StartCount));
        StartContender[] contenders = [.. result.GetValue(Contenders)!.Split(',').Select(name => StartContender.Find(name)!)];
        var processes = new List<(string Name, StartSample[] Samples)>();
        for (var round = 1; round <= rounds; round++)
        {
            foreach (var contender in contenders)
            {
                await MeasureAsync(contender, contender.Name, AppContext.BaseDirectory);
                if (contender.IsMesh && result.GetValue(Former) is { } former)
                {
                    await MeasureAsync(contender, contender.Name + FormerBuild.Suffix, former.FullName);
                }
            }
        }

        return StartsReport.Create(contenders, processes.ToLookup(process => process.Name, process => process.Samples));

        async Task MeasureAsync(StartContender contender, string name, string folder)
        {
            var samples = await StartProcess.MeasureAsync(contender, folder, starts, cancellationToken);
            processes.Add((name, samples));
            await Console.Error.WriteLineAsync($"{name}: {string.Join(' ', samples.Select(sample => $"{sample.CpuSeconds:N2}"))} CPU s", cancellationToken);
        }
    }

    private static Command Create()
    {
        Contenders.Validators.Add(Options.All(Contenders.Name, name => StartContender.Find(name) is not null, Names));
        var command = new Command("starts", "What cold and warm starts of test clusters and nodes cost, compared with Orleans.")
        {
            Contenders, Rounds, StartCount, Former, Quick, Document,
        };
        command.SetAction(async (result, cancellationToken) =>
            Report.Write(await RunAsync(result, cancellationToken), result.GetValue(Document)));
        return command;
    }

    private static Command CreateProcessCommand()
    {
        var command = new Command(StartProcess.Verb, "One process of the command starts.") { Contenders, StartCount };
        command.Hidden = true;
        command.SetAction((result, _) =>
            StartProcess.RunAsync(StartContender.Find(result.GetValue(Contenders)!)!, result.GetValue(StartCount)));
        return command;
    }
}
