using Mesh.Background;

namespace Mesh.Tests.Background;

/// <summary>When messages and reminders run, and when people have to decide.</summary>
public sealed class MailRulesTests
{
    [Theory]
    [InlineData(0, 0, nameof(MailStep.Run))]
    [InlineData(9, 0, nameof(MailStep.Run))]
    [InlineData(0, 1, nameof(MailStep.RunAsSuspect))]
    [InlineData(0, 2, nameof(MailStep.RunAlone))]
    [InlineData(0, 3, nameof(MailStep.Park))]
    [InlineData(10, 0, nameof(MailStep.Park))]
    public void ChooseStep_LastRunBeforeTheCrashLimit_IsAlone(int failures, int unknownEnds, string step) =>
        Assert.Equal(step, MailRules.ChooseStep(failures, unknownEnds, MailRetries.Default).ToString());

    [Fact]
    public void FailAttempt_AfterAnAttemptWithoutAnOutcome_CountsOneFailure()
    {
        var now = DateTimeOffset.UnixEpoch;
        var crashed = MailRules.StartAttempt(new(now, "charge", default), now, MailRetries.Default);

        var failed = MailRules.FailAttempt(MailRules.StartAttempt(crashed, now, MailRetries.Default), now, MailRetries.Default);

        Assert.Equal((1, 0), (failed.Tries, failed.UnknownEnds));
    }

    [Fact]
    public void AMessageThatKeepsItsPlaceIsDueByTheClockOfTheNextOwnerToo()
    {
        var now = new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

        Assert.True(MailRules.GetImmediateDueTime(now) <= now - TimeSpan.FromSeconds(2));
        Assert.True(MailRules.GetImmediateDueTime(now) > now - TimeSpan.FromSeconds(5)); // then another node would take it for left lying
    }
}
