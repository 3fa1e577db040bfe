namespace Mesh.Benchmarks.Reports;

/// <summary>Writes Markdown to the console, and to a file if one is given.</summary>
internal static class Report
{
    /// <summary>Writes findings.</summary>
    /// <returns>The process's exit code.</returns>
    internal static int Write(Findings findings, FileInfo? document)
    {
        var text = string.Concat(findings.Lines.Select(line => line + "\n"));
        Console.Out.Write(text);
        if (document is not null)
        {
            File.WriteAllText(document.FullName, text);
        }

        return findings.IsWhole ? 0 : 1;
    }

    /// <summary>The head of a table. All columns but the first are aligned to the right.</summary>
    internal static IEnumerable<string> Head(params IReadOnlyList<string> columns)
    {
        yield return Row(columns);
        yield return $"|---|{string.Concat(Enumerable.Repeat("---:|", columns.Count - 1))}";
    }

    /// <summary>The section about what went wrong; empty if nothing did.</summary>
    internal static IEnumerable<string> Faults(IReadOnlyCollection<string> faults) =>
        faults.Count == 0 ? [] : ["## What went wrong", "", .. faults.Select(fault => $"- {fault.Split('\n')[0]}")];

    /// <summary>A row of a table.</summary>
    internal static string Row(params IEnumerable<string> cells) => $"| {string.Join(" | ", cells)} |";
}
