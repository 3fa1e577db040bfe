using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Tests.Support;

namespace Mesh.Tests.Membership;

public sealed class FenceTableTests
{
    private static readonly NodeIdentity X = new("x", 7);

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 1)] // the remaining one is no majority of two
    [InlineData(3, 2)]
    [InlineData(4, 2)]
    [InlineData(5, 3)]
    [InlineData(7, 4)]
    public void Fence_ExpiresOnlyWhenTheRemainingVotersAreNoQuorum(int voters, int needed)
    {
        var fences = BookOf(voters);
        for (var voter = 0; voter < needed; voter++)
        {
            Assert.False(fences.HasExpired(X, At(100)));
            fences.Add(voter, new Fence(X, TimeSpan.Zero), At(1));
            fences.Add(voter, new Fence(X, TimeSpan.Zero), At(2)); // each voter counts once
        }

        Assert.True(fences.HasExpired(X, At(100)));
        Assert.False(fences.HasExpired(X with { Incarnation = 8 }, At(100)));
    }

    [Fact]
    public void Fence_FromSeveralVoters_ExpiresAtTheLatestTime()
    {
        var fences = BookOf(3);
        fences.Add(0, new Fence(X, At(4)), At(10));
        fences.Add(1, new Fence(X, At(2)), At(11));

        Assert.False(fences.HasExpired(X, At(13.9)));
        Assert.True(fences.HasExpired(X, At(14)));
    }

    [Fact]
    public void AWordThatWasLongUnderWayDoesNotPutItOff()
    {
        var fences = BookOf(1);
        fences.Add(0, new Fence(X, At(4)), At(10));
        fences.Add(0, new Fence(X, At(3.5)), At(13));

        Assert.True(fences.HasExpired(X, At(14)));
    }

    [Fact]
    public void AVoterThatStartedAfterARemovalNeedNotFenceWhoWasRemoved()
    {
        var fences = BookOf(3);
        fences.Add(0, new Fence(X, TimeSpan.Zero), At(1));
        Assert.False(fences.HasExpired(X, At(100)));

        fences.ResetVoter(1, removed: [X], present: [], lapsesIn: At(5), now: At(10));

        Assert.False(fences.HasExpired(X, At(14.9)));
        Assert.True(fences.HasExpired(X, At(15)));
    }

    [Fact]
    public void WhatAFormerStartSaidOfAMemberIsForgottenAndWhatTheOthersSaidIsNot()
    {
        var fences = BookOf(3);
        Array.ForEach([0, 1], voter => fences.Add(voter, new Fence(X, TimeSpan.Zero), At(1)));
        Assert.True(fences.HasExpired(X, At(2)));

        fences.ResetVoter(1, removed: [], present: [X, X with { Incarnation = 8 }], lapsesIn: At(5), now: At(2));
        Assert.False(fences.HasExpired(X, At(100)));

        fences.Add(2, new Fence(X, TimeSpan.Zero), At(100));
        Assert.True(fences.HasExpired(X, At(100)));
    }

    [Fact]
    public void TheOldestOfTooManyIsForgotten()
    {
        var fences = BookOf(1);
        for (var i = 0; i <= 1_024; i++)
        {
            fences.Add(0, new Fence(new NodeIdentity("n", i), TimeSpan.Zero), At(i));
        }

        Assert.False(fences.HasExpired(new NodeIdentity("n", 0), At(9_999)));
        Assert.True(fences.HasExpired(new NodeIdentity("n", 1), At(9_999)));
        Assert.True(fences.HasExpired(new NodeIdentity("n", 1_024), At(9_999)));
    }

    [Fact]
    public void TheNewestTombstonesAreKept()
    {
        var removed = new RemovedNodes();
        for (var i = 0; i <= 1_024; i++)
        {
            removed.Add(new NodeIdentity("n", i));
            removed.Add(new NodeIdentity("n", i));
        }

        Assert.False(removed.Contains(new NodeIdentity("n", 0)));
        Assert.True(removed.Contains(new NodeIdentity("n", 1)));
        Assert.True(removed.Contains(new NodeIdentity("n", 1_024)));
    }

    private static FenceTable BookOf(int voters) => new(Quorum.Of(TestOptions.Of(VoterSeeds.Hocon(voters, 6000)).Node));

    private static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);
}
