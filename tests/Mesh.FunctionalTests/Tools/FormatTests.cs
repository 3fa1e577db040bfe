using Mesh.Faults.Cli;
using Mesh.Faults.Records;
using Mesh.Faults.Scenarios;
using Mesh.Faults.Traffic;

namespace Mesh.FunctionalTests.Tools;

/// <summary>The files that processes of the fault suite write for each other.</summary>
public sealed class FormatTests
{
    private static readonly Execution Run =
        new(RecordedEvent.Start, 17, "counter", "key-3", "node1", 4711, 123_456_789_012, 5, 2, 9);

    private static readonly RequestRecord Answer = new(
        17, "counter", "key-3", true, "10.99.0.1:8080", 123, 456, 1_000, OutcomeNames.Unknown, "connection-lost", "node1", 2, "4711/2 9");

    [Fact]
    public void Execution_WrittenAndParsed_RoundTrips() => Assert.Equal(Run, Execution.Parse(Run.ToString()));

    [Fact]
    public void Execution_IncompleteLine_ParsesAsNull() => Assert.Null(Execution.Parse("Start 17 coun"));

    [Fact]
    public void RequestRecord_WrittenAndParsed_RoundTrips() => Assert.Equal(Answer, RequestRecord.Parse(Answer.ToString()));

    [Fact]
    public void History_Read_HasRequestsStallsAndOfferedLoad()
    {
        var history = History.Read([$"{Answer}", History.StallLine(new(3, 9)), History.Summary(200, 1, 5)]);

        Assert.Equal([Answer], history.Requests);
        Assert.Equal([new Span(3, 9)], history.Stalls);
        Assert.Equal((200, 1, 5), (history.PerSecond, history.From, history.To));
    }

    [Fact]
    public void RecordFile_ProcessRestarts_KeepsTheRecordsOfBothProcesses()
    {
        var path = Path.Combine(Path.GetTempPath(), $"{Guid.NewGuid():N}.record");
        try
        {
            foreach (var process in (int[])[1, 2])
            {
                using var file = new RecordFile(path);
                file.AddStall(new(process, 9));
                file.Add(Run with { Process = process });
            }

            Assert.Equal([Run with { Process = 1 }, Run with { Process = 2 }], RecordFile.Read([path, path + ".missing"]));
            Assert.Equal([new(1, 9), new(2, 9)], RecordFile.ReadStalls(path));
        }
        finally
        {
            File.Delete(path);
        }
    }

    [Fact]
    public void Plan_ManyRequests_SpreadsServicesKeysAndKinds()
    {
        var options = new LoadOptions([new("http://127.0.0.1:1")], 1, ["echo", "counter"], "-") { Keys = 10, IdempotentPercent = 30 };
        var planned = Enumerable.Range(1, 10_000).Select(number => options.Plan(number)).ToArray();

        Assert.Equal(5_000, planned.Count(request => request.Service == "echo"));
        Assert.Equal(20, planned.Select(request => (request.Service, request.Key)).Distinct().Count());
        Assert.InRange(planned.Count(request => request.Idempotent), 2_800, 3_200);
        Assert.InRange(planned.Count(request => request.Service == "echo" && request.Turn % 2 == 0), 2_300, 2_700);
        Assert.All(planned, request => Assert.True(request.Turn >= 0));
    }

    [Fact]
    public void SafeguardNames_Without_SwitchesOffOnlyTheNamedSafeguards()
    {
        var safeguards = SafeguardNames.Without("dedup,claim, compare");

        Assert.Equal(
            [Safeguard.Deduplication, Safeguard.CheckClaim, Safeguard.CompareWithStore],
            Enum.GetValues<Safeguard>().Where(safeguard => !safeguards.IsOn(safeguard)));
        Assert.Throws<ArgumentException>(() => SafeguardNames.Without("dedupe"));
    }

    [Fact]
    public void ReliabilityTable_PartialRun_KeepsTheOtherRows()
    {
        var (first, second) = (ScenarioCatalog.All[0], ScenarioCatalog.All[1]);
        var document = $"before\n{ReliabilityTable.Begin}\n{ReliabilityTable.End}\nafter\n";
        var failed = CreateResult(second, "") with { Promises = [new("exact", "yes", true), new("fast", "3 | 4", false)] };

        var once = ReliabilityTable.Write(document, [CreateResult(first, "1 s"), CreateResult(second, "2 s")], "--short", "1.8.0-dev.g01");
        var twice = ReliabilityTable.Write(once, [failed], "--for 6", "1.8.0");

        Assert.StartsWith("before\n", twice);
        Assert.EndsWith("after\n", twice);
        Assert.Contains($"| {first.Row} | {first.Fault} | --short | Passed | 1.8.0-dev.g01 |", twice);
        Assert.Contains($"| {second.Row} | {second.Fault} | --for 6 | **Failed**: fast (3 \\| 4) | 1.8.0 |", twice);
        Assert.Equal(twice, ReliabilityTable.Write(twice, [], "", "1.8.0"));
    }

    [Fact]
    public void ReliabilityTable_ResultOfAnotherRelease_BecomesNotRun()
    {
        var scenario = ScenarioCatalog.All[0];
        var earlier = ReliabilityTable.Write(ReliabilityTable.Begin + ReliabilityTable.End, [CreateResult(scenario, "1 s")], "", "1.7.0");

        var current = ReliabilityTable.Write(earlier, [], "", "1.8.0");

        Assert.Contains($"| {scenario.Row} | {scenario.Fault} |  | Not run |  |", current);
        Assert.DoesNotContain("Passed", current);
    }

    [Fact]
    public void Report_AnyScenario_FitsInEightyColumns() => Assert.All(ScenarioCatalog.All, scenario =>
    {
        Assert.InRange(Report.Listed(scenario).Length, 1, 80);
        Assert.InRange(Report.Line(CreateResult(scenario, "")).Length, 1, 80);
        Assert.InRange(Report.Skipped(scenario, Needs.Network).Length, 1, 80);
    });

    [Fact]
    public void ScenarioCatalog_AllScenarios_HaveDistinctRows() =>
        Assert.Equal(ScenarioCatalog.All.Length, ScenarioCatalog.All.Select(scenario => scenario.Row).Distinct().Count());

    [Fact]
    public void SafeguardProof_EachNamedSafeguard_HasAScenario()
    {
        Assert.Equal(SafeguardNames.All, SafeguardProof.All.Select(proof => proof.Safeguard).Distinct());
        Assert.All(SafeguardProof.All, proof => Assert.Single(ScenarioCatalog.Find([proof.Row])));
    }

    private static ScenarioResult CreateResult(Scenario scenario, string measured) =>
        new(scenario, [new("fast", measured, true)], TimeSpan.FromSeconds(12), null);
}
