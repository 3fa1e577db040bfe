using Mesh.Background;

namespace Mesh.Tests.Background;

/// <summary>The change of a row for each result of an attempt.</summary>
public sealed class RowRulesTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddDays(7);
    private static readonly DateTimeOffset AtOnce = MailRules.GetImmediateDueTime(Now);
    private static readonly AttemptFacts Suspect = new(new("mail", "anna"), new(Failures: 1, UnknownEnds: 1), new(3, TimeSpan.FromHours(1)), Now);
    private static readonly AttemptFacts LastAttempt = Suspect with { Before = new(Failures: 2, UnknownEnds: 0) };
    private static readonly DeliveryFailure Thrown = new("it threw");

    [Fact]
    public void Decide_ResultsWithoutAFailure_UseNoAttempt()
    {
        Assert.Equal(RowAction.Remove, RowRules.Decide(AttemptResult.Succeeded, Suspect).Action);
        Assert.Equal(RowAction.Return, RowRules.Decide(AttemptResult.Canceled, Suspect).Action);
        Assert.Equal(new(RowAction.Return, new(1, 1), AtOnce), RowRules.Decide(AttemptResult.Interrupted, Suspect));
        Assert.Equal(new(RowAction.Return, new(1, 1), Now.AddDays(1)), RowRules.Decide(AttemptResult.Wait(Now.AddDays(1)), Suspect));
    }

    [Fact]
    public void Decide_Failure_IsRetriedUntilTheLastAttempt()
    {
        Assert.Equal(new(RowAction.Retry, new(2, 0), Now.AddSeconds(2)), Decide(Thrown, Suspect));
        Assert.Equal(new(RowAction.Park, new(3, 0), null), Decide(Thrown, LastAttempt));
        Assert.Equal(new(RowAction.CallHandler, new(3, 0), AtOnce), Decide(Thrown, LastAttempt with { HasHandler = true }));
        Assert.Equal(RowAction.Park, Decide(Thrown with { SkipsHandler = true }, LastAttempt with { HasHandler = true }).Action);
    }

    [Fact]
    public void Decide_HandlerHasRun_ParksUnlessItNeedsAnotherVersion()
    {
        var facts = Suspect with { HasHandler = true, RunsHandler = true };

        Assert.Equal(new(RowAction.ParkAfterHandler, new(2, 0), null), Decide(Thrown, facts));
        Assert.Equal(new(RowAction.Park, new(2, 0), null), Decide(DeliveryFailure.CrashedProcesses, facts));
        Assert.Equal(new(RowAction.RetryHandler, new(1, 1), Now.AddMinutes(1)), Decide(Thrown with { NeedsOtherVersion = true }, facts));
    }

    [Fact]
    public void Decide_OtherVersionIsNeeded_NeverParks()
    {
        var failure = Thrown with { NeedsOtherVersion = true };

        Assert.Equal(new(RowAction.Retry, new(2, 0), Now.AddMinutes(1)), Decide(failure, LastAttempt));
        Assert.Equal(new(RowAction.Retry, new(2, 0), Now), Decide(failure, LastAttempt with { VersionPause = TimeSpan.Zero }));
        Assert.Equal(new(RowAction.Retry, new(3, 0), Now.AddSeconds(4)), Decide(failure, LastAttempt with { ReminderName = "charge" }));
    }

    [Fact]
    public void Decide_OtherVersionIsNeeded_SpreadsTheRetries()
    {
        var change = Decide(Thrown with { NeedsOtherVersion = true }, LastAttempt with { Jitter = new(Percent: 10) });

        Assert.InRange(change.Due!.Value, Now.AddSeconds(54), Now.AddMinutes(1).AddMilliseconds(-1));
    }

    [Fact]
    public void Decide_RetryLater_IsFreeForOneDay()
    {
        var later = DeliveryFailure.FromRetryLater("busy", TimeSpan.FromMinutes(5));

        Assert.Equal(new(RowAction.Postpone, new(2, 0), Now.AddMinutes(5)) { PostponedSince = Now }, Decide(later, LastAttempt));
        Assert.Equal(RowAction.Park, Decide(later, LastAttempt with { PostponedSince = Now.AddDays(-1) }).Action);
    }

    [Fact]
    public void Decide_LostTransaction_PausesTheKeyOfAMessage()
    {
        var lost = Thrown with { HasLostTransaction = true };

        Assert.Equal(new(RowAction.Retry, new(2, 0), AtOnce) { KeyPause = TimeSpan.FromSeconds(2) }, Decide(lost, Suspect));
        Assert.Null(Decide(lost, Suspect with { ReminderName = "charge" }).KeyPause);
    }

    [Fact]
    public void Decide_ForbiddenOrUndeliverable_ParksOutsideTheOrder()
    {
        Assert.Equal(new(RowAction.ParkForbidden, MessageTries.Forbidden, null), Decide(Thrown with { IsForbidden = true }, Suspect));
        Assert.Equal(MessageTries.Forbidden, Decide(DeliveryFailure.FromUndeliverable(new("no run")), Suspect).Tries);
    }

    private static RowChange Decide(DeliveryFailure failure, AttemptFacts facts) => RowRules.Decide(AttemptResult.Fail(failure), facts);
}
