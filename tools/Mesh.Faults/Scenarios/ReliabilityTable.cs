namespace Mesh.Faults.Scenarios;

/// <summary>The table in a document that has a row for each scenario. The text around it stays unchanged.</summary>
internal static class ReliabilityTable
{
    internal const string Begin = "<!-- stories: written by the suite -->";
    internal const string End = "<!-- end of stories -->";

    private const string Head = "| Row | Fault | Options | Result | Build |\n|---|---|---|---|---|";
    private const int MaxFailureLength = 160;

    /// <summary>Returns the document with these results. Earlier results stay only if they are from a build of the same release.</summary>
    /// <param name="document">The text of the document.</param>
    /// <param name="results">The new results.</param>
    /// <param name="options">The options with which the scenarios have run.</param>
    /// <param name="version">The version of this build, such as <c>1.8.0</c> or <c>1.8.0-dev.g0123456789</c>.</param>
    /// <exception cref="FormatException">The document has no place for the table.</exception>
    internal static string Write(string document, IEnumerable<ScenarioResult> results, string options, string version)
    {
        var (begin, end) = (document.IndexOf(Begin, StringComparison.Ordinal), document.IndexOf(End, StringComparison.Ordinal));
        if (begin < 0 || end < begin)
        {
            throw new FormatException($"The document has no place for the table: \"{Begin}\", then \"{End}\".");
        }

        var rows = document[begin..end].Split('\n')
            .Where(line => line.StartsWith("| ", StringComparison.Ordinal) && GetRelease(GetCell(line, ^2)) == GetRelease(version))
            .ToDictionary(line => GetCell(line, 1), StringComparer.Ordinal);
        foreach (var result in results)
        {
            rows[result.Scenario.Row] = FormatRow(result.Scenario, options, FormatResult(result), version);
        }

        var ordered = ScenarioCatalog.All.Select(scenario => rows.GetValueOrDefault(scenario.Row) ?? FormatRow(scenario, "", "Not run", ""));
        return $"{document[..begin]}{Begin}\n{Head}\n{string.Join('\n', ordered)}\n{document[end..]}";
    }

    private static string GetCell(string line, Index index) => line.Split('|')[index].Trim();

    private static string GetRelease(string version) => version.Split('-')[0];

    private static string FormatRow(Scenario scenario, string options, string result, string version) =>
        $"| {scenario.Row} | {Escape(scenario.Fault)} | {options} | {Escape(result)} | {version} |";

    private static string FormatResult(ScenarioResult result)
    {
        var failures = result.Promises.Where(promise => !promise.IsKept).Select(promise => $"{promise.What} ({promise.Measured})");
        return result.IsGood ? "Passed" : $"**Failed**: {Report.Short(string.Join("; ", failures), MaxFailureLength)}";
    }

    private static string Escape(string text) => text.Replace('\n', ' ').Replace("|", "\\|", StringComparison.Ordinal);
}
