using System.Collections.Frozen;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Mesh.Tests.Telemetry;

/// <summary>The rules and dashboards in <c>samples/Observability</c> use only the metrics in <c>docs/reference/metrics.md</c>.</summary>
public sealed partial class SampleMetricsTests
{
    private const string Sample = "../../../samples/Observability";

    // Prometheus's own metrics, and those that its text format adds.
    private static readonly FrozenSet<string> Foreign = ["up", "ALERTS", "target_info"];
    private static readonly FrozenSet<string> ForeignLabels = ["job", "instance", "alertstate", "le"];

    private static readonly (FrozenSet<string> Metrics, FrozenSet<string> Labels) Known = ReadTable();

    private static readonly string Recording = Read($"{Sample}/prometheus/rules/recording.yml");
    private static readonly string Alerts = Read($"{Sample}/prometheus/rules/alerts.yml");
    private static readonly JsonElement Dashboard = JsonElement.Parse(Read($"{Sample}/grafana/dashboards/mesh.json"));

    public static TheoryData<string> Expressions => [.. RulesOf(Recording), .. RulesOf(Alerts), .. Panels()];

    [Fact]
    public void TheTableAndTheSampleAreRead()
    {
        Assert.Contains("mesh_requests_total", Known.Metrics.AsEnumerable());
        Assert.Contains("mesh_service", Known.Labels.AsEnumerable());
        Assert.InRange(RulesOf(Recording).Length, 5, 100);
        Assert.InRange(RulesOf(Alerts).Length, 10, 100);
        Assert.InRange(Panels().Length, 20, 100);
    }

    [Theory]
    [MemberData(nameof(Expressions))]
    public void EachNameIsInTheTableOrRecorded(string expression)
    {
        var recorded = Record().Matches(Recording).Select(match => match.Groups[1].Value).ToHashSet();
        foreach (var name in Names(expression))
        {
            Assert.True(
                Foreign.Contains(name) || recorded.Contains(name) || Known.Metrics.Contains(Series().Replace(name, "")) || Known.Metrics.Contains(name),
                $"{name} is in no row of docs/reference/metrics.md: {expression}");
        }
    }

    [Theory]
    [MemberData(nameof(Expressions))]
    public void EachLabelIsInTheTable(string expression)
    {
        foreach (var label in Labels(expression))
        {
            Assert.True(
                ForeignLabels.Contains(label) || Known.Labels.Contains(label),
                $"{label} is no label of docs/reference/metrics.md: {expression}");
        }
    }

    [Fact]
    public void Units_ExportedOverOtlp_DoNotChangeTheNames()
    {
        // Prometheus appends "_ratio" to an OTLP gauge whose unit is "1". MetricsTableTests compares the table with the instruments.
        var renamed = Read("../../../docs/reference/metrics.md").Split('\n')
            .Select(line => line.Split('|', StringSplitOptions.TrimEntries))
            .Where(cells => cells is ["", var name, "gauge", "`1`", ..] && !name.EndsWith("_ratio`", StringComparison.Ordinal))
            .Select(cells => cells[1]);

        Assert.Empty(renamed);
    }

    [Fact]
    public void Expressions_ThatUseTheScrapeSeriesUp_AlsoCoverNodesThatPush()
    {
        string[] expressions = [.. RulesOf(Recording), .. RulesOf(Alerts), .. Panels()];

        Assert.All(
            expressions.Where(expression => Names(expression).Contains("up") && !expression.Contains("last_over_time(up", StringComparison.Ordinal)),
            expression => Assert.Contains("mesh_instance:otlp:up", expression, StringComparison.Ordinal));
    }

    [Fact]
    public void EachAlertSaysWhatItIsAndWhatToDo()
    {
        var alerts = Alerts.Split("- alert: ")[1..];

        Assert.All(alerts, alert => Assert.Matches("(?s)severity: (critical|warning) .*summary: \".*description: ", alert));
    }

    [Fact]
    public void TheDashboardsPanelsAreSoundAndExplained()
    {
        var panels = Dashboard.GetProperty("panels").EnumerateArray().ToArray();

        Assert.Equal(panels.Length, panels.Select(panel => panel.GetProperty("id").GetInt32()).Distinct().Count());
        Assert.All(
            panels.Where(panel => panel.GetProperty("type").GetString() != "row"),
            panel =>
            {
                Assert.NotEqual("", panel.GetProperty("description").GetString());
                Assert.Contains(
                    $"uid: {panel.GetProperty("datasource").GetProperty("uid").GetString()}\n",
                    Read($"{Sample}/grafana/provisioning/datasources/mesh.yml"),
                    StringComparison.Ordinal);
            });
    }

    private static (FrozenSet<string> Metrics, FrozenSet<string> Labels) ReadTable()
    {
        var rows = Read("../../../docs/reference/metrics.md").Split('\n')
            .Select(line => line.Split('|', StringSplitOptions.TrimEntries))
            .Where(cells => cells is ["", ['`', ..], _, _, _, _, ..])
            .ToArray();
        return (
            [.. rows.Select(cells => cells[1].Trim('`'))],
            [.. rows.SelectMany(cells => cells[4].Split(", ")).Select(label => label.Trim('`'))]);
    }

    /// <summary>Returns each <c>expr</c>, which has one line or indented lines below it.</summary>
    private static string[] RulesOf(string rules) =>
        [.. Expression().Matches(rules).Select(match => match.Groups[1].Value.TrimStart('|').Trim())];

    private static string[] Panels() =>
    [
        .. Dashboard.GetProperty("panels").EnumerateArray()
            .Where(panel => panel.TryGetProperty("targets", out _))
            .SelectMany(panel => panel.GetProperty("targets").EnumerateArray())
            .Select(target => target.GetProperty("expr").GetString()!),
    ];

    /// <summary>Returns the words in places where a metric may be: no labels, no functions, and no keywords.</summary>
    private static IEnumerable<string> Names(string expression) =>
        Name().Matches(Grouping().Replace(Matchers().Replace(expression, " "), " ")).Select(match => match.Value)
            .Where(name => name is not ("and" or "or" or "unless" or "bool"));

    private static IEnumerable<string> Labels(string expression) =>
        Matchers().Matches(expression).SelectMany(match => Label().Matches(match.Value).Select(label => label.Groups[1].Value))
            .Concat(Grouping().Matches(expression).SelectMany(match => Name().Matches(match.Groups[1].Value).Select(label => label.Value)));

    private static string Read(string path, [CallerFilePath] string here = "") => File.ReadAllText(Path.Combine(Path.GetDirectoryName(here)!, path));

    [GeneratedRegex(@"^ +expr: (\|(?:\n {10}.*)+|.*)", RegexOptions.Multiline)]
    private static partial Regex Expression();

    [GeneratedRegex(@"^ +- record: (.+)$", RegexOptions.Multiline)]
    private static partial Regex Record();

    [GeneratedRegex(@"\{[^}]*\}|\[[^\]]*\]")]
    private static partial Regex Matchers();

    [GeneratedRegex(@"\b(?:by|on|without|ignoring|group_left|group_right) ?\(([^)]*)\)")]
    private static partial Regex Grouping();

    [GeneratedRegex(@"([a-z_]+)(?:=|!)")]
    private static partial Regex Label();

    [GeneratedRegex(@"\b[A-Za-z_][A-Za-z0-9_:]*\b(?!\s*\()")]
    private static partial Regex Name();

    [GeneratedRegex("_(?:bucket|sum|count)$")]
    private static partial Regex Series();
}
