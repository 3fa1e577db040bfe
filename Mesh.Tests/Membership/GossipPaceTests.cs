using Mesh.Membership;

namespace Mesh.Tests.Membership;

public sealed class GossipPaceTests
{
    private readonly GossipPace _pace = new();

    [Fact]
    public void TickTypes_InThisVersionOfAkka_Exist() => Assert.All([GossipPace.TickType, GossipPace.ExtraTickType], Assert.NotNull);

    [Fact]
    public void Rounds_MembersStayTheSame_SlowDownUntilTheNextChange()
    {
        Assert.Equal(20, CountRounds(rounds: 20, viewVersion: 1, doubt: 1));
        Assert.Equal(10, CountRounds(rounds: 40, viewVersion: 1, doubt: 1));
        Assert.Equal(1, CountRounds(rounds: 1, viewVersion: 2, doubt: 1));
    }

    [Fact]
    public void Rounds_NodeIsStarved_SlowDownByItsDoubt() => Assert.Equal(2, CountRounds(rounds: 16, viewVersion: 1, doubt: 8));

    private int CountRounds(int rounds, long viewVersion, int doubt) => Enumerable.Range(0, rounds).Count(_ => _pace.TryBeginRound(viewVersion, doubt));
}
