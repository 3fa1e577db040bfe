using Xunit.Abstractions;

namespace Mesh.Tests.Simulation.Bank;

/// <summary>Simulates banks in virtual time, with random faults that depend on the seed.</summary>
public sealed class BankTests(ITestOutputHelper output)
{
    private const ulong MaxSeeds = 1_000; // the search ends at the first seed that fails

    [Fact]
    public void Bank_AnySeed_LosesNoMoneyOrRequest() => SeedRange.Later(lastSeed: 100).Check(seed => BankRun.Run(seed), output);

    [Fact]
    public void Bank_AnySeedInReplicaMode_LosesNoMoneyOrRequest() =>
        SeedRange.Later(lastSeed: 30).Check(seed => BankRun.Run(seed, isReplica: true), output);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void BusyAccount_SharedCommits_LoseAndDoubleNothing(bool isReplica) =>
        SeedRange.Later(lastSeed: 25).Check(seed => BankRun.Run(seed, isReplica: isReplica, hasBusyAccount: true), output);

    [Fact]
    public void BusyAccount_SameSeed_GivesTheSameRun() =>
        Assert.Equal(BankRun.Run(7, traced: true, hasBusyAccount: true).Log, BankRun.Run(7, traced: true, hasBusyAccount: true).Log);

    [Fact]
    public void BusyAccount_WithoutHoldingAnswers_ACallerSeesAChangeThatIsLost() => Assert.Contains(
        new SeedRange(1, MaxSeeds).All,
        seed => BankRun.Run(seed, Safeguards.All.Without(Safeguard.RepliesAwaitBatch), hasBusyAccount: true).Broken
            .Any(broken => broken.Contains("that were not committed", StringComparison.Ordinal)));

    [Fact]
    public void OneSeed_Replayed_WritesItsLog() => SeedRange.Replay(seed => BankRun.Run(seed, traced: true), output);

    [Fact]
    public void Bank_SameSeed_GivesTheSameRun() => Assert.Equal(BankRun.Run(7, traced: true).Log, BankRun.Run(7, traced: true).Log);

    [Fact]
    public void Commit_WithoutVersionCheck_TakesEffectTwice() => AssertBreaks(Safeguard.CheckVersion, "are on their way");

    [Fact]
    public void Transfer_WithoutOneTransaction_LosesMoney() => AssertBreaks(Safeguard.OneTransaction, "are on their way");

    [Fact]
    public void Messages_WithoutMessageOrder_ArriveOutOfOrder() => AssertBreaks(Safeguard.MessageOrder, "which has got");

    [Fact]
    public void RepeatedRequest_WithoutStoredReplies_TakesEffectTwice() =>
        AssertBreaks(Safeguard.StoredReplies, "took effect 2 times");

    [Fact]
    public void Transfer_WithoutMessageIds_IsMistakenForALostMessage() =>
        AssertBreaks(Safeguard.MessageIds, "are on their way");

    [Fact]
    public void LongFailingReminder_WithoutKeptReplies_ChargesTwice() =>
        AssertBreaks(Safeguard.KeepRepliesForMessages, "charged the card 2 times");

    [Fact]
    public void StaleLiveObject_NotDropped_IsUsedWithOtherState() =>
        AssertBreaks(Safeguard.DropStaleLiveObjects, "a live object with");

    [Fact]
    public void Balance_WithoutEntriesInTheCommit_DiffersFromItsLedger() =>
        AssertBreaks(Safeguard.RowsInCommit, "its stored ledger gives");

    [Fact]
    public void Reader_WithoutReadingOneCommit_SeesBalanceAndLedgerDiffer() =>
        AssertBreaks(Safeguard.ReadsOneCommit, "a reader saw a balance");

    [Fact]
    public void Query_WithoutIndexBacklog_MissesChangesOfAnOlderBuild() => AssertBreaks(Safeguard.IndexBacklog, "a query found");

    [Fact]
    public void Query_WithoutWaitingForCompleteIndexes_ReturnsAPartialResult() =>
        AssertBreaks(Safeguard.CompleteIndexes, "a query found");

    [Fact]
    public void IndexBuilder_WithoutComparingState_OverwritesANewerValue() =>
        AssertBreaks(Safeguard.IndexComparesState, "a query found");

    private static void AssertBreaks(Safeguard disabled, string violation) => Assert.Contains(
        new SeedRange(1, MaxSeeds).All,
        seed => BankRun.Run(seed, Safeguards.All.Without(disabled)).Broken
            .Any(broken => broken.Contains(violation, StringComparison.Ordinal)));
}
