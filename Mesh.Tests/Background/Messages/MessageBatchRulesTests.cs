using Mesh.Background;
using static Mesh.Background.BatchAdmission;
using static Mesh.Background.MessageBatchRules;

namespace Mesh.Tests.Background;

public sealed class MessageBatchRulesTests
{
    private static readonly MessageAttempt First = new(MailStep.Run);
    private static readonly MessageAttempt Retry = First with { HasRun = true };
    private static readonly MessageAttempt Suspect = new(MailStep.RunAsSuspect);
    private static readonly MessageAttempt Alone = new(MailStep.RunAlone);
    private static readonly MessageAttempt Parked = new(MailStep.Park);
    private static readonly MessageAttempt Handler =
        First with { Final = new(FailedMessageCause.Failed, 1, new("why"), DeliveryFailure.NoAttemptsLeft) };

    private static readonly MessageBatchState Begun = new() { HasMessages = true };
    private static readonly MessageBatchState Strict = Begun with { HasStrictOrder = true };

    [Fact]
    public void Admit_OrdinaryMessage_SharesTheBatch()
    {
        Assert.Equal(Begin, Admit(First, Strict));
        Assert.Equal(Begin, Admit(Retry, Begun with { WrittenBytes = MailRules.MaxSentBytes }));
    }

    [Fact]
    public void Admit_Paused_NeitherRunsNorHolds() => Assert.Equal(EndBatch, Admit(Retry, new() { IsPaused = true, HoldsRetries = true }));

    [Fact]
    public void Admit_RetriesAreHeld_HoldsOnlyRetriesAndKeepsStrictOrder()
    {
        Assert.Equal(Begin, Admit(First, Begun with { HoldsRetries = true }));
        Assert.Equal(Hold, Admit(Retry, Begun with { HoldsRetries = true }));
        Assert.Equal(HoldAndEndBatch, Admit(Retry, Strict with { HoldsRetries = true }));
    }

    [Fact]
    public void Admit_UnusualMessageOrFullBatch_BeginsOnlyAsTheFirstMessage()
    {
        (MessageAttempt, MessageBatchState)[] cases =
        [
            (Suspect, Begun), (Alone, Begun), (Parked, Begun), (Handler, Begun), (Retry, Strict),
            (First, Begun with { MustCommit = true }), (First, Begun with { WrittenBytes = MailRules.MaxSentBytes + 1 }),
        ];

        foreach (var (attempt, batch) in cases)
        {
            Assert.Equal((EndBatch, Begin), (Admit(attempt, batch), Admit(attempt, batch with { HasMessages = false })));
        }
    }

    [Fact]
    public void FindParkReason_EachStep_NamesTheLimitThatWasReached()
    {
        Assert.Null(FindParkReason(Alone with { HasReachedCrashLimit = true }));
        Assert.Equal(DeliveryFailure.NoAttemptsLeft, FindParkReason(Parked));
        Assert.Equal(DeliveryFailure.CrashedProcesses, FindParkReason(Parked with { HasReachedCrashLimit = true }));
    }

    [Fact]
    public void CountsFailure_TurnWasInterrupted_CountsOnlyAParkedMessage()
    {
        Assert.True(CountsFailure(Suspect, wasInterrupted: false));
        Assert.False(CountsFailure(Suspect, wasInterrupted: true));
        Assert.True(CountsFailure(Parked, wasInterrupted: true));
    }

    [Fact]
    public void EndsBatch_MessageNeedsItsOwnCommit_ReturnsTrue()
    {
        Assert.All(
            [Suspect, Alone, Handler, First with { WasInRefusedCommit = true }],
            attempt => Assert.True(EndsBatch(attempt, Begun, hasFailed: false)));
        Assert.True(EndsBatch(First, Begun with { HasParticipants = true }, hasFailed: false));
    }

    [Fact]
    public void EndsBatch_OrdinaryMessage_EndsOnlyAfterAFailureUnderStrictOrder()
    {
        Assert.False(EndsBatch(First, Begun, hasFailed: true));
        Assert.False(EndsBatch(First, Strict, hasFailed: false));
        Assert.True(EndsBatch(First, Strict, hasFailed: true));
    }
}
