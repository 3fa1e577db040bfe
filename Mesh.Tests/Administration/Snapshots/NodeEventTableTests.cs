using Mesh.Administration;

namespace Mesh.Tests.Administration;

public sealed class NodeEventTableTests
{
    private static readonly DateTimeOffset Noon = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly NodeEventTable _table = new();

    [Fact]
    public void WhatSeveralNodesTellSoonAfterEachOtherIsOneThing()
    {
        Hear("node2", 1);
        Hear("node1", 0);
        Hear("node3", 4);

        var one = Assert.Single(_table.All());
        Assert.Equal((1, Noon, "node1+node2+node3"), (one.Id, one.At, string.Join('+', one.By)));
    }

    [Fact]
    public void Reports_OfAnotherKindSubjectOrOccurrence_AreSeparateEvents()
    {
        Hear("node1", 0);
        Hear("node2", 0, occurrence: "restarted");
        Hear("node2", 0, NodeEventKind.Well);
        Hear("node2", 0, subject: "node4");

        Assert.Equal(4, _table.All().Length);
    }

    [Fact]
    public void Report_OfASlowNode_JoinsItsEventEvenAfterARestartOfTheSubject()
    {
        Hear("node1", 0, NodeEventKind.Up, occurrence: "first");
        Hear("node1", 59, NodeEventKind.Up, occurrence: "second");
        Hear("node2", 60, NodeEventKind.Up, occurrence: "first");
        Hear("node3", 600, NodeEventKind.Up, occurrence: "second");

        Assert.Equal(["node1+node3", "node1+node2"], _table.All().Select(one => string.Join('+', one.By)));
    }

    [Fact]
    public void Suspicion_AfterARecovery_IsANewEventInWhateverOrderTheNodesAnswer()
    {
        Hear("node2", 2);
        Hear("node2", 3, NodeEventKind.Well);
        _table.All();
        Hear("node1", 0);
        Hear("node1", 1, NodeEventKind.Well);

        Assert.Equal(["Well node2", "Suspect node2", "Well node1", "Suspect node1"], _table.All().Select(one => $"{one.Kind} {one.By.Single()}"));
    }

    [Fact]
    public void SameEvent_ReportedTwiceByOneNode_CountsAsTwoEvents()
    {
        Hear("node1", 0);
        Hear("node1", 2);
        Hear("node2", 2.1);

        Assert.Equal(["node1+node2", "node1"], _table.All().Select(one => string.Join('+', one.By)));
    }

    [Fact]
    public void IdsAreStableAndGrowWithTime()
    {
        Hear("node1", 2);
        Hear("node1", 1, NodeEventKind.Well);
        Assert.Equal([2, 1], _table.All().Select(one => one.Id));

        Hear("node2", 0, NodeEventKind.Drain); // reported late
        Hear("node2", 2);
        Assert.Equal([(2L, 2), (1, 1), (3, 1)], _table.All().Select(one => (one.Id, one.By.Length)));
    }

    [Fact]
    public void TheNewestAreKept()
    {
        for (var i = 0; i < 1_000; i++)
        {
            Hear("node1", i);
        }

        var all = _table.All();
        Assert.Equal((NodeEventTable.Kept, Noon.AddSeconds(999), Noon.AddSeconds(800)), (all.Length, all[0].At, all[^1].At));
    }

    private void Hear(string by, double second, NodeEventKind kind = NodeEventKind.Suspect, string subject = "node9", string occurrence = "") =>
        _table.Add(by, Noon.AddSeconds(second), new(kind, subject, "It happened.", occurrence));
}
