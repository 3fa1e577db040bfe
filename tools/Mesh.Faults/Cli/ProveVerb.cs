using System.CommandLine;
using Mesh.Faults.Scenarios;

namespace Mesh.Faults.Cli;

/// <summary><c>prove</c>: switches off each safeguard in turn and checks that its scenario fails.</summary>
internal static class ProveVerb
{
    private static readonly Argument<string[]> Names = new("MECHANISMS")
    {
        Description = $"The safeguards to test; all by default: {string.Join(", ", SafeguardNames.All)}.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private static readonly Option<string?> Network = new("--network")
    { Description = "The prefix of the namespaces that .ci/suites/faults has set up.", HelpName = "PREFIX" };

    private static readonly Option<string> Folder = new("--folder")
    {
        Description = "Where records, histories and logs go.",
        HelpName = "FOLDER",
        DefaultValueFactory = _ => Path.Combine(Path.GetTempPath(), "mesh-faults"),
    };

    internal static Command Command
    {
        get
        {
            var command = new Command("prove", "Verifies that disabling each safeguard fails its scenario. Exits with 0 if so.")
            {
                Names, Network, Folder,
            };
            command.SetAction((result, _) => RunAsync(result));
            return command;
        }
    }

    private static async Task<int> RunAsync(ParseResult result)
    {
        var names = result.GetValue(Names) ?? [];
        if (SafeguardNames.FaultOf(string.Join(',', names)) is { } fault)
        {
            Console.Error.WriteLine(fault);
            return 1;
        }

        var (shown, missing, skipped) = (0, 0, 0);
        foreach (var proof in SafeguardProof.All.Where(proof => names.Length == 0 || names.Contains(proof.Safeguard)))
        {
            var runner = new ScenarioRunner(
                result.GetValue(Network), proof.Safeguard, isShort: true, result.GetValue(Folder)!, keepsAll: false);
            var scenario = ScenarioCatalog.Find([proof.Row]).Single();
            if (runner.MissingFor(scenario) is var lacks and not 0)
            {
                skipped++;
                Console.Out.WriteLine(Report.Skipped(scenario, lacks));
                continue;
            }

            var run = await runner.RunAsync(scenario).ConfigureAwait(false);
            var isShown = proof.IsShownBy(run);
            (shown, missing) = isShown ? (shown + 1, missing) : (shown, missing + 1);
            foreach (var line in Report.Proof(proof, run))
            {
                Console.Out.WriteLine(line);
            }
        }

        Console.Out.WriteLine($"{shown} passed, {missing} failed{(skipped > 0 ? $", {skipped} skipped" : "")}");
        return missing == 0 ? 0 : 1;
    }
}
