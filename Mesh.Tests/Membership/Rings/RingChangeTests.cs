using Mesh.Membership;

namespace Mesh.Tests.Membership;

public sealed class RingChangeTests
{
    private static readonly Ring Two = RingSamples.RingOf("node1", "node2");
    private static readonly Ring Three = RingSamples.RingOf("node1", "node2", "node3");

    [Fact]
    public void ARingOfASingleNodeIsTheFirst()
    {
        Assert.Equal("this is the first ring on this node", RingChange.Moves(null, Two));
        Assert.Equal("this is the first ring on this node", RingChange.Moves(Ring.Empty, Two));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void OneNodeThatComesOrGoesMovesExactlyWhatTheRingsSay(bool comes)
    {
        var (before, after) = comes ? (Two, Three) : (Three, Two);
        var exact = RingMoves.Between(before, after);

        var text = RingChange.Moves(before, after);

        Assert.StartsWith(
            FormattableString.Invariant($"{exact.Sum(move => move.Share) * 100:0.0} % of the keys move, from "), text, StringComparison.Ordinal);
        Assert.All(exact, move => Assert.Contains(
            FormattableString.Invariant($"{(comes ? move.From : move.To)} ({move.Share * 100:0.0} %)"), text, StringComparison.Ordinal));
    }

    [Fact]
    public void Moves_UnchangedRing_ReportsNoMovedKeys() => Assert.Equal("no keys move", RingChange.Moves(Two, Two));

    [Fact]
    public void OfVeryManyOnlyTheFirstAreNamed()
    {
        var large = Ring.Build(RingSamples.Numbered("n", 100), 16);

        Assert.EndsWith(" and 80 more", RingChange.Members(large), StringComparison.Ordinal);
        Assert.InRange(RingChange.Moves(Two, large).Length, 1, 1_000);
    }
}
