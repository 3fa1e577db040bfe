using Mesh.Keys;

namespace Mesh.Tests.Keys;

public sealed class ReadSourceTests
{
    private static readonly ReadFacts Usual =
        new(IsValidKey: true, IsHeldElsewhere: false, IsStoreSlow: false, IsCommitting: false, MayBelongToOtherCluster: false);

    [Fact]
    public void ChooseSource_SeveralReasons_TakesTheFirst()
    {
        var shared = Usual with { MayBelongToOtherCluster = true };
        var committing = shared with { IsCommitting = true };
        var slow = committing with { IsStoreSlow = true };
        ReadFacts[] facts = [Usual, shared, committing, slow, slow with { IsHeldElsewhere = true }];

        Assert.Equal(
            [ReadSource.Owner, ReadSource.RowWithoutClaim, ReadSource.AfterCommit, ReadSource.SharedStatements, ReadSource.RowWithoutClaim],
            facts.Select(one => ReadRules.ChooseSource(one)));
    }

    [Fact]
    public void ChooseSource_InvalidKey_LeavesTheRefusalToTheClaim() => Assert.Equal(
        ReadSource.Owner, ReadRules.ChooseSource(Usual with { IsValidKey = false, IsHeldElsewhere = true, MayBelongToOtherCluster = true }));
}
