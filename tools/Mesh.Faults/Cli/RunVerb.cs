using System.CommandLine;
using System.CommandLine.Parsing;
using System.Reflection;
using Mesh.Faults.Scenarios;

namespace Mesh.Faults.Cli;

/// <summary><c>list</c> and <c>run</c>: list and run scenarios.</summary>
internal static class RunVerb
{
    private static readonly Argument<string[]> Rows = new("ROWS")
    { Description = "Rows, or all, change, night, attacks, short.", Arity = ArgumentArity.OneOrMore };

    private static readonly Option<string> Without = new("--without")
    {
        Description = $"Safeguards to disable, separated by commas: {string.Join(", ", SafeguardNames.All)}.",
        HelpName = "NAMES",
        DefaultValueFactory = _ => "",
    };

    private static readonly Option<string?> Network = new("--network")
    { Description = "The prefix of the namespaces that .ci/suites/faults has set up.", HelpName = "PREFIX" };

    private static readonly Option<string?> Document = new("--document")
    { Description = "Add each result to this release's table in a file, such as tools/Mesh.Faults/RESULTS.md.", HelpName = "FILE" };

    private static readonly Option<string> Folder = new("--folder")
    {
        Description = "Where records, histories and logs go.",
        HelpName = "FOLDER",
        DefaultValueFactory = _ => Path.Combine(Path.GetTempPath(), "mesh-faults"),
    };

    private static readonly Option<bool> Keep = new("--keep") { Description = "Also keep the files of runs that pass." };

    private static readonly Option<bool> Short = new("--short") { Description = "Use less load, and a shorter period before the fault." };

    private static readonly Option<int> For = new("--for")
    { Description = "The duration of open-ended scenarios, and of each attack. The time limit of a backlog.", HelpName = "SECONDS" };

    private static readonly Option<int> Seed = new("--seed")
    { Description = "The seed for random faults.", HelpName = "N", DefaultValueFactory = _ => 1 };

    private static readonly Option<int> Size = new("--size")
    { Description = "The number of messages, jobs or workflows in a backlog.", HelpName = "N" };

    internal static Command List
    {
        get
        {
            var command = new Command("list", "Lists the scenarios: row, when each runs, prerequisites and fault.");
            command.SetAction(_ =>
            {
                foreach (var scenario in ScenarioCatalog.All)
                {
                    Console.Out.WriteLine(Report.Listed(scenario));
                }
            });
            return command;
        }
    }

    internal static Command Run
    {
        get
        {
            var command = new Command("run", "Runs scenarios, and prints their checks and results. Exits with 0 if all pass.")
            {
                Rows, Without, Network, Document, Folder, Keep, Short, For, Seed, Size,
            };
            command.SetAction((result, _) => RunAsync(result));
            return command;
        }
    }

    private static async Task<int> RunAsync(ParseResult result)
    {
        var without = result.GetValue(Without)!;
        var rows = result.GetValue(Rows)!;
        if ((SafeguardNames.FaultOf(without) ?? ScenarioCatalog.FaultOf(rows)) is { } fault)
        {
            Console.Error.WriteLine(fault);
            return 1;
        }

        var runner = new ScenarioRunner(
            result.GetValue(Network), without, result.GetValue(Short), result.GetValue(Folder)!, result.GetValue(Keep))
        {
            For = result.GetValue(For) is var seconds and > 0 ? TimeSpan.FromSeconds(seconds) : null,
            Seed = result.GetValue(Seed),
            Size = result.GetValue(Size) is var size and > 0 ? size : null,
        };
        var runs = new List<ScenarioResult>();
        var skipped = 0;
        await WriteAsync(result, []).ConfigureAwait(false); // an unusable document fails before the first scenario
        foreach (var scenario in ScenarioCatalog.Find(rows))
        {
            if (runner.MissingFor(scenario) is var missing and not 0)
            {
                skipped++;
                Console.Out.WriteLine(Report.Skipped(scenario, missing));
                continue;
            }

            runs.Add(await RunAndReportAsync(runner, scenario).ConfigureAwait(false));
            await WriteAsync(result, [runs[^1]]).ConfigureAwait(false);
        }

        var failed = runs.Count(run => !run.IsGood);
        Console.Out.WriteLine($"{runs.Count - failed} passed, {failed} failed{(skipped > 0 ? $", {skipped} skipped" : "")}");
        return failed == 0 ? 0 : 1;
    }

    private static async Task<ScenarioResult> RunAndReportAsync(ScenarioRunner runner, Scenario scenario)
    {
        var run = await runner.RunAsync(scenario).ConfigureAwait(false);
        Console.Out.WriteLine(Report.Line(run));
        foreach (var line in Report.Promises(run))
        {
            Console.Out.WriteLine(line);
        }

        if (run.Folder is { } folder)
        {
            Console.Out.WriteLine($"         files are in {folder}");
        }

        return run;
    }

    private static async Task WriteAsync(ParseResult result, ScenarioResult[] runs)
    {
        if (result.GetValue(Document) is { } path)
        {
            var version = typeof(RunVerb).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;
            var text = await File.ReadAllTextAsync(path).ConfigureAwait(false);
            var updated = ReliabilityTable.Write(text, runs, FormatOptions(result), version.Split('+')[0]);
            await File.WriteAllTextAsync(path, updated).ConfigureAwait(false);
        }
    }

    /// <summary>Returns the options of the command line that change what a scenario tests.</summary>
    private static string FormatOptions(ParseResult result)
    {
        Option[] options = [Short, For, Seed, Size, Without];
        var words = options
            .Select(option => result.GetResult(option))
            .OfType<OptionResult>()
            .Where(given => !given.Implicit)
            .SelectMany(given => given.Tokens.Select(token => token.Value).Prepend(given.Option.Name));
        return string.Join(' ', words);
    }
}
