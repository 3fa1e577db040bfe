using System.Text;
using Akka.Actor;
using Akka.Cluster;
using Mesh.Keys;
using Mesh.Membership;

namespace Mesh.Workflows.Tests;

public sealed class PausePartTests
{
    private static readonly DateTimeOffset Now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly PauseTarget Mail = PauseTarget.Service("mail");

    [Theory]
    [InlineData(null, 1, null)]
    [InlineData(30, 1, 30)]
    [InlineData(1, 30, 30)]
    [InlineData(1, null, null)]
    [InlineData(28, 30, 28)]
    public void With_TwoPausesOfOneTarget_KeepsTheLaterEndUnlessTheFirstNearlyCoversIt(int? first, int? second, int? expected) =>
        Assert.Equal(Pause(Mail, expected), Assert.Single(PauseTable.Empty.With(Pause(Mail, first)).With(Pause(Mail, second)).Pauses));

    [Fact]
    public void Gate_BeforeTheFirstRead_HoldsAllWorkExceptTheMailOfWorkflows()
    {
        var gate = new PauseGate(TimeProvider.System) { Workflows = new HashSet<string> { "job" } };

        gate.Update(PauseTable.Unknown, []);

        Assert.Equal((true, true, true, false), (gate.HoldsMail("mail"), gate.HoldsService("job"), gate.HoldsSlot("any", null), gate.HoldsMail("job")));
    }

    [Fact]
    public void Row_OfRelease17_IsReadAndWrittenWithTheMembersOfLaterReleases()
    {
        const string Stored = """
            {"pauses":[{"since":"2030-01-01T00:00:00+00:00","until":"2030-01-01T00:30:00+00:00","by":"anna","service":"mail"},
            {"since":"2030-01-01T00:00:00+00:00","by":"anna","limit":"carrier","partition":"acme"}],
            "limits":[{"limit":"carrier","size":{"concurrency":2,"rateCount":5,"ratePeriod":"00:01:00"},"since":"2030-01-01T00:00:00+00:00",
            "by":"ben","reason":"slow"}],"later":[1]}
            """;
        var bytes = Encoding.UTF8.GetBytes(Stored);

        var table = PauseRow.Parse(bytes)!;

        Assert.Equal([Pause(Mail, 30), Pause(PauseTarget.LimitPartition("carrier", "acme"), null)], table.Pauses.AsEnumerable());
        Assert.Equal(Stored.ReplaceLineEndings(""), Encoding.UTF8.GetString(PauseRow.Format(table, bytes)!));
    }

    [Theory]
    [InlineData("[]")]
    [InlineData("""{"pauses":null}""")]
    [InlineData("""{"pauses":[null]}""")]
    [InlineData("""{"pauses":[{"service":"Not A Name"}]}""")]
    [InlineData("""{"limits":[{"limit":"carrier","size":{"concurrency":0}}]}""")]
    public void Parse_InvalidRow_ReturnsNull(string json) => Assert.Null(PauseRow.Parse(Encoding.UTF8.GetBytes(json)));

    [Theory]
    [InlineData("mail")]
    [InlineData("mesh-limits")]
    public void Rules_WithANodeWithoutAStore_RefuseThePauseAndAlarmForAnExistingPause(string service)
    {
        var target = service == "mail" ? Mail : PauseTarget.Limit("carrier");
        var table = PauseTable.Empty.With(Pause(target, 30));
        var current = CreateMember(1, service, $"mail:{service}", "store:db");
        MeshMember[] mixed = [current, CreateMember(2, service)];
        MeshMember[] unrelated = [current, CreateMember(2, "other")];

        Assert.Equal("pause-unsupported", PauseRules.FindObstacle(target, mixed, "db")?.Code);
        var alarm = Assert.Single(PauseRules.FindAlarms(table, mixed, Now));
        Assert.Equal("pause-ignored", alarm.Kind);
        Assert.Contains(mixed[1].Name, alarm.Text, StringComparison.Ordinal);
        Assert.Null(PauseRules.FindObstacle(target, unrelated, "db"));
        Assert.Empty(PauseRules.FindAlarms(table, unrelated, Now));
    }

    [Fact]
    public async Task Slots_AfterManyPausedPartitionsAreResumed_FindTheirWaiters()
    {
        var (slots, waiters) = (new LimitSlots(), new FakeStateMap<string, RawJson>());
        string[] partitions = [.. Enumerable.Range(0, 100).Select(number => $"{number}")];
        Array.ForEach(partitions, partition => slots.AddWaiter(waiters, new(new("carrier", partition, "1"), "job", partition, "ship", Now)));
        slots.SetPaused(partitions);
        Assert.Null(await slots.FindNextAsync(waiters, "", maxPerPartition: null)); // this search lists the candidates

        slots.SetPaused(partitions[1..]);

        Assert.Equal("0", (await slots.FindNextAsync(waiters, "", maxPerPartition: null))?.Key);
    }

    private static BackgroundPause Pause(PauseTarget target, int? minutes) =>
        new() { Target = target, Since = Now, Until = minutes is { } count ? Now.AddMinutes(count) : null, By = "anna" };

    private static MeshMember CreateMember(int port, string service, params string[] roles) => MemberRoles.Read(
        new UniqueAddress(new Address("akka.tcp", "mesh", "127.0.0.1", port), port),
        MemberStatus.Up,
        reachable: true,
        [$"service:{service}", .. roles],
        "1.0.0");
}
