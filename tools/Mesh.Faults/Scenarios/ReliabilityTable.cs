using System.Globalization;

namespace Mesh.Faults.Scenarios;

/// <summary>The table in a document that has a row for each scenario. The text around it stays unchanged.</summary>
internal static class ReliabilityTable
{
    internal const string Begin = "<!-- stories: written by the suite -->";
    internal const string End = "<!-- end of stories -->";

    private const string Head = "| Row | Fault | Check | Measured | Passed | Date |\n|---|---|---|---|---|---|";

    /// <summary>Returns the document with the rows of these results. Other rows stay unchanged.</summary>
    /// <exception cref="FormatException">The document has no place for the table.</exception>
    internal static string Write(string document, IEnumerable<ScenarioResult> results, DateOnly date)
    {
        var (begin, end) = (document.IndexOf(Begin, StringComparison.Ordinal), document.IndexOf(End, StringComparison.Ordinal));
        if (begin < 0 || end < begin)
        {
            throw new FormatException($"The document has no place for the table: \"{Begin}\", then \"{End}\".");
        }

        var rows = document[begin..end].Split('\n')
            .Where(line => line.StartsWith("| ", StringComparison.Ordinal))
            .Skip(1)
            .ToDictionary(RowOf, StringComparer.Ordinal);
        foreach (var result in results)
        {
            rows[result.Scenario.Row] = Row(result, date);
        }

        var ordered = ScenarioCatalog.All.Where(scenario => rows.ContainsKey(scenario.Row)).Select(scenario => rows[scenario.Row]);
        return $"{document[..begin]}{Begin}\n{Head}\n{string.Join('\n', ordered)}\n{document[end..]}";
    }

    private static string RowOf(string line) => line.Split('|')[1].Trim();

    private static string Row(ScenarioResult result, DateOnly date) => string.Create(
        CultureInfo.InvariantCulture,
        $"| {result.Scenario.Row} | {Cell(result.Scenario.Fault)} | {Lines(result, promise => promise.What)} "
        + $"| {Lines(result, promise => promise.Measured)} | {(result.IsGood ? "yes" : "**no**")} | {date:yyyy-MM-dd} |");

    private static string Lines(ScenarioResult result, Func<Expectation, string> of) =>
        string.Join("<br>", result.Promises.Select(promise => Cell(of(promise))));

    private static string Cell(string text) => text.Replace('\n', ' ').Replace("|", "\\|", StringComparison.Ordinal);
}
