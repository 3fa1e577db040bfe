using Mesh.Administration;
using Mesh.Gateway.Dashboard.Views;
using Mesh.Tests.Support;

namespace Mesh.Tests.Dashboard;

/// <summary>The headline names the faulty node for each fault, also to a reader who has never seen a cluster.</summary>
public sealed class HeadlineTests
{
    private static readonly ClusterSnapshot Three = SampleSnapshots.Of(3);

    [Theory]
    [InlineData(1, "The only node is healthy.")]
    [InlineData(2, "Both nodes are healthy.")]
    [InlineData(3, "All 3 nodes are healthy.")]
    [InlineData(200, "All 200 nodes are healthy.")]
    public void WithoutAFaultItSaysThatAllAreWell(int nodes, string said) =>
        Assert.Equal((Tone.Well, said), Of(SampleSnapshots.Of(nodes)));

    [Fact]
    public void AKilledNodeIsNamedWithThoseWhoLostIt() =>
        Assert.Equal((Tone.Doubtful, "node3 is suspect: node1 and node2 lost their connections to it."), Of(Three.Killed("node3")));

    [Fact]
    public void AFrozenNodeIsNamedWithThoseWhoWaitForIt()
    {
        var (tone, text) = Of(Three.Frozen("node3"));

        Assert.Equal(Tone.Doubtful, tone);
        Mentions.All(text, "node3 is suspect", "node1 and node2", "no answer");
    }

    [Fact]
    public void AStarvedNodeIsNamedByItsOwnWord()
    {
        var (tone, text) = Of(Three.Starved("node2"));

        Assert.Equal(Tone.Doubtful, tone);
        Mentions.All(text, "node2 is starved", "too little", "CPU time");
    }

    [Fact]
    public void FromTheLargerSideOfACutItNamesTheNodeBehindIt() =>
        Assert.Contains("node3 is suspect", Of(Three.Frozen("node3")).Text, StringComparison.Ordinal);

    [Fact]
    public void FromTheSmallerSideOfACutItSaysThatItIsCutOffItself()
    {
        var headline = Headline.Of(Three.CutOff("node3"));

        Mentions.All(headline.Text, "This node", "node3", "disconnected");
        Assert.Equal(Tone.Bad, headline.Tone);
        Assert.Contains(headline.More, more => more.Contains("it has no lease", StringComparison.Ordinal));
    }

    [Fact]
    public void WhatIsReadAloudDoesNotChangeEachSecond()
    {
        var killed = Three.Killed("node3").With(node => node with { State = node.Accusers.IsEmpty ? node.State : NodeCondition.Unreachable });
        var later = killed.With(node => node with { Why = $"The cluster cannot reach the node. {node.Why.Replace("2.1", "3.1", StringComparison.Ordinal)}" });

        Assert.Equal(Of(killed), Of(later));
        Mentions.All(Of(killed).Text, "node1 and node2", "lost their connections", "will remove it");
    }

    [Fact]
    public void SeveralFaultsAreCountedAndToldOneByOne()
    {
        var headline = Headline.Of(SampleSnapshots.Of(30).Killed("node7").Starved("node9").Killed("node4"));

        Mentions.All(headline.Text, "3 of 30", "node4 and node7 are suspect", "node9 is starved");
        Assert.Equal(3, headline.More.Length);
    }

    [Fact]
    public void Headline_SeveralUnhealthyNodes_NamesTheWorstFirst()
    {
        var headline = Headline.Of(Three.Killed("node3").Starved("node1"));

        Mentions.All(headline.Text, "node3 is suspect", "node1 and node2", "lost their connections");
        Assert.StartsWith("node1 is starved: ", headline.More[0], StringComparison.Ordinal);
    }

    [Fact]
    public void HundredsOfFaultsAreStillAFewSentences()
    {
        var headline = Headline.Of(SampleSnapshots.Of(200).With(node => node with { State = NodeCondition.Draining }));

        Assert.Contains("200 of 200 nodes are not healthy", headline.Text, StringComparison.Ordinal);
        Assert.Equal("See the Members table for 195 more nodes.", headline.More[^1]);
        Assert.Equal(6, headline.More.Length);
    }

    [Fact]
    public void AnAlarmIsToldEvenIfAllNodesAreWell()
    {
        var alarmed = Three with { Alarms = [new("ring-disagreement", "echo", ["node2"], "node2 goes by another ring of echo.")] };

        var headline = Headline.Of(alarmed);

        Assert.Equal(Tone.Doubtful, headline.Tone);
        Assert.Equal("node2 goes by another ring of echo.", Assert.Single(headline.More));
    }

    [Fact]
    public void ANodeThatTakesNoRequestsSaysSo() => Assert.Equal(
        (Tone.Bad, "This node (node1) is not accepting requests."),
        Of(Three with { IsReady = false, NotReady = ["it has no lease."] }));

    [Fact]
    public void Headline_WithoutTheDatabase_IsRedAndNamesIt()
    {
        var headline = Headline.Of(Three with { Alarms = [new("store-lost", "node1", ["node1"], "No writes.")], Obstacles = ["Requests fail."] });

        Assert.Equal((Tone.Bad, "This node (node1) cannot write to the database."), (headline.Tone, headline.Text));
        Assert.Equal(("Some callers get no answer.", "Requests fail."), (headline.Verdict, headline.More[0]));
    }

    [Fact]
    public void Headline_WithAMissingVoter_NamesIt() => Assert.Equal(
        (Tone.Doubtful, "node3 is missing."),
        Of(SampleSnapshots.Of(2) with { Alarms = [new("voter-missing", "node3", ["node3"], "A voter has been missing.")] }));

    [Fact]
    public void Headline_AfterAGracefulShutdown_IsCalm()
    {
        var headline = Headline.Of(Three.With(node => node.Name == "node3" ? node with { State = NodeCondition.Removed, HasLeft = true } : node));

        Assert.Equal((Tone.Well, "Both nodes are healthy.", "Callers get answers."), (headline.Tone, headline.Text, headline.Verdict));
        Mentions.All(Assert.Single(headline.More), "node3", "graceful");
    }

    private static (Tone Tone, string Text) Of(ClusterSnapshot picture) => (Headline.Of(picture).Tone, Headline.Of(picture).Text);
}
