using System.Globalization;

namespace Mesh.Faults.Scenarios;

/// <summary>Formats results for a terminal of 80 columns.</summary>
internal static class Report
{
    private const int Columns = 80;

    /// <summary>One line: the fault, and how many promises were kept.</summary>
    internal static string Line(ScenarioResult result)
    {
        var verdict = result.IsGood ? "ok    " : "FAILED";
        var kept = $"{result.Promises.Count(promise => promise.IsKept)}/{result.Promises.Length}";
        return Fit(string.Create(
            CultureInfo.InvariantCulture,
            $"{verdict} {result.Scenario.Row,-4}{Short(result.Scenario.Fault, 50),-50} {kept,5} {result.Took.TotalSeconds,4:0} s"));
    }

    /// <summary>What was promised and measured, one line each.</summary>
    internal static IEnumerable<string> Promises(ScenarioResult result) => result.Promises.Select(promise =>
        $"         {(promise.IsKept ? "    " : "NOT ")}{promise.What}: {promise.Measured}");

    /// <summary>
    /// The verdict on a safeguard, and its evidence. After a failed proof or an exception, all broken promises and the folder follow.
    /// </summary>
    internal static IEnumerable<string> Proof(SafeguardProof proof, ScenarioResult result)
    {
        var isShown = proof.IsShownBy(result);
        var verdict = isShown ? "ok    " : "FAILED";
        yield return $"{verdict} without {proof.Safeguard}, scenario {proof.Row} fails the check \"{proof.Promise}\"";
        foreach (var promise in result.Promises.Where(promise => promise.What == proof.Promise))
        {
            yield return $"             {promise.Measured}";
        }

        if (isShown && !result.HasThrown)
        {
            yield break;
        }

        foreach (var promise in result.Promises.Where(promise => !promise.IsKept))
        {
            yield return $"             NOT {promise.What}: {promise.Measured}";
        }

        if (result.Folder is { } folder)
        {
            yield return $"             files are in {folder}";
        }
    }

    /// <summary>The line for a scenario that can't run here.</summary>
    internal static string Skipped(Scenario scenario, Needs missing) =>
        Fit($"SKIPPED {scenario.Row,-4}{Short(scenario.Fault, 44)}: no {NameOf(missing)}");

    /// <summary>The line for a scenario in the list.</summary>
    internal static string Listed(Scenario scenario) => Fit(
        $"{scenario.Row,-4} {TierOf(scenario),-7} {NeedOf(scenario),-4} "
        + $"{(scenario.IsShort ? "short" : ""),-5} {scenario.Fault}");

    internal static string Short(string text, int most) => text.Length <= most ? text : text[..(most - 1)] + "…";

    /// <summary>Names the first of what is missing.</summary>
    private static string NameOf(Needs missing) =>
        missing.HasFlag(Needs.Network) ? "network namespaces"
        : missing.HasFlag(Needs.Postgres) ? "PostgreSQL"
        : missing.HasFlag(Needs.Compiler) ? "gcc"
        : $"{missing}";

    private static string NeedOf(Scenario scenario) =>
        scenario.Needs.HasFlag(Needs.Network) ? "root"
        : scenario.Needs.HasFlag(Needs.Postgres) ? "pg"
        : "";

    private static string TierOf(Scenario scenario) => scenario.Tier switch
    {
        Tier.Change => "change",
        Tier.Night => "night",
        _ => "attacks",
    };

    private static string Fit(string line) => Short(line, Columns).TrimEnd();
}
