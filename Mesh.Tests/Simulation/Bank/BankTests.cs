using Mesh.Tests.Support;
using Xunit.Abstractions;

namespace Mesh.Tests.Simulation.Bank;

/// <summary>Simulates banks in virtual time, each with the faults that its seed draws.</summary>
[Slow]
public sealed class BankTests(ITestOutputHelper output)
{
    private const ulong Enough = 1_000; // the first one that breaks ends the search

    [Fact]
    public void NoSeedLosesACentOrARequest() => SeedRange.SlowTier(lastSeed: 100).Check(seed => BankRun.Run(seed), output);

    [Fact]
    public void NoSeedLosesACentOrARequestInReplicaMode() => SeedRange.SlowTier(lastSeed: 30).Check(seed => BankRun.Run(seed, isReplica: true), output);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void BusyAccount_SharedCommits_LoseAndDoubleNothing(bool isReplica) =>
        SeedRange.SlowTier(lastSeed: 25).Check(seed => BankRun.Run(seed, isReplica: isReplica, hasBusyAccount: true), output);

    [Fact]
    public void BusyAccount_SameSeed_GivesTheSameRun() =>
        Assert.Equal(BankRun.Run(7, traced: true, hasBusyAccount: true).Log, BankRun.Run(7, traced: true, hasBusyAccount: true).Log);

    [Fact]
    public void BusyAccount_WithoutHoldingAnswers_ACallerSeesAChangeThatIsLost() => Assert.Contains(
        new SeedRange(1, Enough).All,
        seed => BankRun.Run(seed, Safeguards.All.Without(Safeguard.RepliesAwaitBatch), hasBusyAccount: true).Broken
            .Any(broken => broken.Contains("that were not committed", StringComparison.Ordinal)));

    [Fact]
    public void OneSeedIsReplayedWithItsLog() => SeedRange.Replay(seed => BankRun.Run(seed, traced: true), output);

    [Fact]
    public void TheSameSeedGivesTheSameRun() => Assert.Equal(BankRun.Run(7, traced: true).Log, BankRun.Run(7, traced: true).Log);

    [Fact]
    public void WithoutTheVersionACommitTakesPlaceTwice() => AssertBreaks(Safeguard.CheckVersion, "are on their way");

    [Fact]
    public void WithoutOneTransactionMoneyIsLostOnItsWay() => AssertBreaks(Safeguard.OneTransaction, "are on their way");

    [Fact]
    public void WithoutOrderMessagesOvertakeEachOther() => AssertBreaks(Safeguard.MessageOrder, "which has got");

    [Fact]
    public void WithoutStoredRepliesARepeatedRequestTakesEffectTwice() =>
        AssertBreaks(Safeguard.StoredReplies, "took effect 2 times");

    [Fact]
    public void WithoutMessageIdsATransferIsTakenForOneThatADatabaseHasForgotten() =>
        AssertBreaks(Safeguard.MessageIds, "are on their way");

    [Fact]
    public void WithoutKeptAnswersAReminderThatFailsForLongChargesTwice() =>
        AssertBreaks(Safeguard.KeepRepliesForMessages, "charged the card 2 times");

    [Fact]
    public void WithoutDroppingLiveObjectsOneIsUsedWithOtherState() =>
        AssertBreaks(Safeguard.DropStaleLiveObjects, "a live object with");

    [Fact]
    public void WithoutEntriesInTheCommitABalanceDiffersFromItsLedger() =>
        AssertBreaks(Safeguard.RowsInCommit, "its stored ledger gives");

    [Fact]
    public void WithoutReadingOneCommitAReaderSeesABalanceThatDiffersFromItsLedger() =>
        AssertBreaks(Safeguard.ReadsOneCommit, "a reader saw a balance");

    [Fact]
    public void WithoutTheBacklogAQueryMissesTheChangesOfAnOlderBuild() => AssertBreaks(Safeguard.IndexBacklog, "a query found");

    [Fact]
    public void WithoutWaitingForCompleteIndexesAQueryReturnsAPartialResult() =>
        AssertBreaks(Safeguard.CompleteIndexes, "a query found");

    [Fact]
    public void WithoutComparingTheStateTheBuilderOverwritesANewerValue() =>
        AssertBreaks(Safeguard.IndexComparesState, "a query found");

    private static void AssertBreaks(Safeguard disabled, string promise) => Assert.Contains(
        new SeedRange(1, Enough).All,
        seed => BankRun.Run(seed, Safeguards.All.Without(disabled)).Broken
            .Any(broken => broken.Contains(promise, StringComparison.Ordinal)));
}
