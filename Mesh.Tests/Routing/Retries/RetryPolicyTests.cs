using Mesh.Configuration;
using Mesh.Routing;
using Mesh.Tests.Support;

namespace Mesh.Tests.Routing;

[Fast]
public sealed class RetryPolicyTests
{
    private static readonly RetryOptions Options =
        new(0.2, 3, 3, TimeSpan.FromMilliseconds(25), TimeSpan.FromMilliseconds(250));

    [Theory]
    [InlineData(Outcome.Replied, Reason.None)]
    [InlineData(Outcome.Refused, Reason.Malformed)]
    [InlineData(Outcome.HandlerFailed, Reason.ReplyTooLarge)]
    [InlineData(Outcome.Rejected, Reason.Expired)]
    [InlineData(Outcome.Rejected, Reason.TooLarge)]
    [InlineData(Outcome.Rejected, Reason.RequestIdReused)]
    [InlineData(Outcome.Rejected, Reason.KeyRequired)]
    [InlineData(Outcome.Unreachable, Reason.Moved)]
    public void WhatIsNoBetterElsewhereEnds(Outcome outcome, Reason reason) =>
        Assert.Equal(NextStep.End, Judge(Answered(outcome, reason) with { Idempotent = true, Spills = true }));

    [Theory]
    [InlineData(0, NextStep.Retry)]
    [InlineData(1, NextStep.Retry)]
    [InlineData(2, NextStep.End)] // two retries are three attempts
    public void AHandlerThatThrewIsTriedAgainUpToTheLimit(int retries, object next) => Assert.Equal(
        next, Judge(Answered(Outcome.HandlerFailed, Reason.HandlerThrew) with { Idempotent = true, Retries = retries }));

    [Fact]
    public void HandlerThrew_ServiceKeepsState_IsNotRetried()
    {
        var threw = Answered(Outcome.HandlerFailed, Reason.HandlerThrew) with { Idempotent = true };

        Assert.Equal(NextStep.End, Judge(threw with { KeepsState = true }));
        Assert.Equal(NextStep.End, Judge(threw with { KeepsState = true, IsStrict = true }));
    }

    [Theory]
    [InlineData(false, NextStep.End)]
    [InlineData(true, NextStep.Retry)]
    public void OverloadGoesElsewhereOnlyWhereAnyNodeIsAsGood(bool spills, object next) =>
        Assert.Equal(next, Judge(Answered(Outcome.Rejected, Reason.Overloaded) with { Spills = spills }));

    [Theory]
    [InlineData(Reason.Draining, false, NextStep.Reroute)]
    [InlineData(Reason.UnknownService, false, NextStep.Reroute)]
    [InlineData(Reason.Draining, true, NextStep.Wait)]
    [InlineData(Reason.UnknownService, true, NextStep.Wait)]
    [InlineData(Reason.Moved, false, NextStep.Wait)]
    [InlineData(Reason.Moved, true, NextStep.Wait)]
    public void WhatANodeDoesNotTakeGoesOnWithoutABudget(Reason reason, bool strict, object next) =>
        Assert.Equal(next, Judge(Answered(Outcome.Rejected, reason) with { IsStrict = strict, Retries = 99 }));

    [Theory]
    [InlineData(false, NextStep.Retry)]
    [InlineData(true, NextStep.End)] // its owner has stored the reply
    public void WhatANodeCutOffIsTriedElsewhereOrNotAtAll(bool strict, object next) => Assert.Equal(
        next, Judge(Answered(Outcome.Unknown, Reason.NoLease) with { Idempotent = true, IsStrict = strict }));

    [Theory]
    [InlineData(false, NextStep.End)]
    [InlineData(true, NextStep.Wait)]
    public void ACommitInDoubtIsAskedForAgain(bool idempotent, object next) => Assert.Equal(
        next, Judge(Answered(Outcome.Unknown, Reason.StoreUnavailable) with { Idempotent = idempotent, IsStrict = true, KeepsState = true }));

    [Fact]
    public void AnOwnerWithoutALeaseIsWaitedFor() =>
        Assert.Equal(NextStep.Wait, Judge(Answered(Outcome.Unreachable, Reason.NoLease) with { IsStrict = true }));

    [Theory]
    [InlineData(false, 1, NextStep.End)]
    [InlineData(true, 1, NextStep.Reroute)]
    [InlineData(true, 2, NextStep.End)] // the request may be the reason why both nodes ended
    public void ALostConnectionIsFollowedByAnotherOnce(bool idempotent, int losses, object next) => Assert.Equal(
        next,
        Judge(new AttemptEnd(AttemptOutcome.ConnectionLost) with { Idempotent = idempotent, Losses = losses }));

    [Fact]
    public void WhatWasNeverSentGoesOnHoweverOften() =>
        Assert.Equal(NextStep.Reroute, Judge(new AttemptEnd(AttemptOutcome.NeverSent) with { Losses = 9, Retries = 9 }));

    [Fact]
    public void NothingThatMayHaveRunIsSentAgainUnlessItIsIdempotent()
    {
        foreach (var result in Enum.GetValues<AttemptOutcome>())
        {
            foreach (var outcome in Enum.GetValues<Outcome>())
            {
                foreach (var reason in Enum.GetValues<Reason>())
                {
                    foreach (var strict in new[] { false, true })
                    {
                        var end = new AttemptEnd(result, outcome, reason, IsStrict: strict, Spills: true);
                        Assert.True(!end.MayHaveRun || Judge(end) == NextStep.End, $"{end}");
                    }
                }
            }
        }
    }

    [Theory]
    [InlineData(1, 0.0, 25)]
    [InlineData(1, 1.0, 50)]
    [InlineData(2, 1.0, 100)]
    [InlineData(4, 0.5, 137.5)]
    [InlineData(9, 1.0, 250)]
    [InlineData(int.MaxValue, 1.0, 250)]
    public void PausesGrowWithinTheirBounds(int nth, double chance, double milliseconds) =>
        Assert.Equal(milliseconds, RetryPolicy.Pause(nth, chance, Options).TotalMilliseconds, 3);

    [Theory]
    [InlineData(2, 1.0, 20, 500)]
    [InlineData(5, 0.0, 20, 1_000)]
    [InlineData(50, 1.0, 20, 4_000)]
    [InlineData(50, 1.0, 3, 1_500)]
    [InlineData(50, 1.0, 0, 250)]
    public void PauseAfterDiscard_FurtherRuns_DoublesButLeavesTimeForARun(int runs, double chance, int secondsLeft, double milliseconds) =>
        Assert.Equal(milliseconds, RetryPolicy.PauseAfterDiscard(runs, chance, TimeSpan.FromSeconds(secondsLeft), Options).TotalMilliseconds, 3);

    [Theory]
    [InlineData(0, 3)]
    [InlineData(19, 3)]
    [InlineData(20, 4)]
    [InlineData(1_000, 200)]
    public void TheBudgetIsAShareOfTheLoadAndAFew(int underWay, int limit) =>
        Assert.Equal(limit, RetryBudget.LimitOf(underWay, Options));

    [Fact]
    public void ABudgetIsNeverOverdrawn()
    {
        var budget = new RetryBudget(Options) { UnderWay = 100 };
        Parallel.For(0, 1_000, _ => budget.TryTake());

        Assert.Equal(20, budget.Retries);
    }

    private static NextStep Judge(in AttemptEnd end) => RetryPolicy.Judge(end, Options);

    private static AttemptEnd Answered(Outcome outcome, Reason reason) => new(AttemptOutcome.Answered, outcome, reason);
}
