using Mesh.Tests.Support;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

/// <summary>
/// Switches each rule off, and runs a test that passes with it. The simulation does the same for the rules that need a paused node or the core.
/// </summary>
[Slow]
public sealed class RuleTests(ITestOutputHelper output)
{
    private static readonly Dictionary<WorkflowRule, (Type Class, string Test)> Tests = new()
    {
        [WorkflowRule.OpenOperationsMatch] = (typeof(CodeChangeTests), nameof(CodeChangeTests.RemovedOpenWait_Blocks)),
        [WorkflowRule.UniqueNames] = (typeof(FaultTests), nameof(FaultTests.Name_ThatIsUsedTwice_Blocks)),
        [WorkflowRule.RecordedOrder] = (typeof(WaitTests), nameof(WaitTests.Race_ThatTheSecondTaskWins_HasTheSameWinnerInAReplay)),
        [WorkflowRule.EventOrder] = (typeof(WaitTests), nameof(WaitTests.Signal_AfterItsTimeoutWhileTheInstanceIsBlocked_DoesNotBeatTheTimeout)),
        [WorkflowRule.StepsBeginAfterCommit] = (typeof(StepTests), nameof(StepTests.Step_OfACommitThatFails_DoesNotRun)),
        [WorkflowRule.OnlyCurrentAttemptCounts] = (typeof(StepTests), nameof(StepTests.Report_OfAnotherAttempt_IsIgnored)),
        [WorkflowRule.LeasesAreRenewed] = (typeof(StepTests), nameof(StepTests.Step_OfFiveMinutesWhoseKeyMoves_RunsOnce)),
        [WorkflowRule.LapsesBlock] = (typeof(StepTests), nameof(StepTests.Step_ThatThreeLostNodesHaveRun_BlocksUntilItIsResumed)),
        [WorkflowRule.Drain] = (typeof(StepTests), nameof(StepTests.Step_OnANodeThatStops_IsHandedBackInTimeWithoutCountingAnAttempt)),
        [WorkflowRule.StepsGetCopies] = (typeof(StepTests), nameof(StepTests.Steps_InAForLoop_SeeTheirOwnCounter)),
        [WorkflowRule.RefusalsAreFinal] = (typeof(StepTests), nameof(StepTests.Step_ThatRefuses_IsNotRetriedAndFailsTheInstanceWithItsDetails)),
        [WorkflowRule.SignalsAreStored] = (typeof(WaitTests), nameof(WaitTests.Signals_ThatArriveEarly_AreReceivedInTheirOrder)),
        [WorkflowRule.SignalsWaitForAnAwait] = (typeof(WaitTests), nameof(WaitTests.Receive_WhileTheLoserOfARaceStillWaits_GetsTheSignal)),
        [WorkflowRule.CancellationAwaitsSteps] = (typeof(CancellationTests), nameof(CancellationTests.Cancel_ThatMeetsASuccess_LeavesItASuccess)),
        [WorkflowRule.EndAwaitsWork] = (typeof(WaitTests), nameof(WaitTests.Instance_WhoseMethodHasEnded_DropsOpenWaitsAndAwaitsOpenSteps)),
        [WorkflowRule.BugsBlock] = (typeof(FaultTests), nameof(FaultTests.Bug_KeepsItsEventButNoConsequence_AndADeploymentRepairsIt)),
        [WorkflowRule.LoopsDiscardRounds] = (typeof(LoopTests), nameof(LoopTests.Loop_KeepsOnlyItsCurrentRound)),
        [WorkflowRule.RecordedIsAskedFor] = (typeof(CodeChangeTests), nameof(CodeChangeTests.RenamedStep_DoesNotRunTwice)),
        [WorkflowRule.CatchUp] = (typeof(CodeChangeTests), nameof(CodeChangeTests.AddedStep_RunsLateAndIsShownAsSuch)),
        [WorkflowRule.OneThread] = (typeof(FaultTests), nameof(FaultTests.Await_OfSomethingElse_BlocksInTheFirstRun)),
        [WorkflowRule.SameBuildReplaysExactly] = (typeof(FaultTests), nameof(FaultTests.Replay_OfTheSameBuildThatAddsAStep_Blocks)),
        [WorkflowRule.BatchedReports] = (typeof(StepTests), nameof(StepTests.Steps_ThatEndTogether_ShareCommits)),
        [WorkflowRule.ViewsSurviveLoops] = (typeof(ViewTests), nameof(ViewTests.View_OfAFinishedRound_SurvivesAReplay)),
        [WorkflowRule.FeaturesRaiseFormat] =
            (typeof(ViewTests), nameof(ViewTests.View_ThatADeploymentAdds_IsStoredByTheNextTurnInAFormatThatOlderNodesPostpone)),
        [WorkflowRule.RequestsAreStoredOnce] = (typeof(RequestTests), nameof(RequestTests.Request_WithARepeatedId_GetsTheSameAnswer)),
        [WorkflowRule.OpenRequestsAreRefused] = (typeof(RequestTests), nameof(RequestTests.Requests_ThatAreOpenAtTheEnd_AreRefused)),
        [WorkflowRule.RunsAreSeparate] = (typeof(LifeTests), nameof(LifeTests.Restart_AfterTheEnd_HasItsOwnStepIdsChildrenHistoryAndView)),
        [WorkflowRule.RetriesRespectCompensation] = (typeof(RetryTests), nameof(RetryTests.Retry_AfterACompensation_IsRefused)),
        [WorkflowRule.OnlyCurrentCheckpointsCount] =
            (typeof(CheckpointTests), nameof(CheckpointTests.Checkpoint_OfAnotherAttemptOrOutOfOrder_IsNotStored)),
        [WorkflowRule.ProgressResetsLapses] =
            (typeof(CheckpointTests), nameof(CheckpointTests.Step_ThatProgressesBetweenCrashes_IsNotBlocked)),
        [WorkflowRule.EndedAttemptsRelease] = (typeof(LimitTests), nameof(LimitTests.Slot_HoweverItsAttemptEnds_IsReleasedAtOnce)),
        [WorkflowRule.UnusedGrantsAreReleased] =
            (typeof(LimitTests), nameof(LimitTests.Grant_ToABlockedInstance_IsReleasedAndAskedForAgainAfterTheRepair)),
        [WorkflowRule.HoldersAreChecked] = (typeof(LimitTests), nameof(LimitTests.Slot_WhoseReleaseWasDropped_IsReclaimed)),
        [WorkflowRule.WaitersAskAgain] = (typeof(LimitTests), nameof(LimitTests.Step_WhoseAskWasDropped_AsksAgain)),
        [WorkflowRule.RequestsYieldToHandover] =
            (typeof(RequestTests), nameof(RequestTests.Request_WhoseNodeStops_DoesNotHoldTheDrainAndIsAnsweredByTheNextOwner)),
        [WorkflowRule.UnreceivedSignalsRestart] =
            (typeof(StartingSignalTests), nameof(StartingSignalTests.Signal_WhoseCommitEndsAnIdleRun_StartsTheNextRun)),
        [WorkflowRule.ParentsGetTheirOwnRun] =
            (typeof(LifeTests), nameof(LifeTests.Restart_OfAChildBeforeItsParentAsksForTheResult_FailsTheOperation)),
    };

    public static TheoryData<string> Rules => [.. Enum.GetNames<WorkflowRule>().Except([nameof(WorkflowRule.None), nameof(WorkflowRule.StepsBeginWithinLease)])];

    [Theory]
    [MemberData(nameof(Rules))]
    public async Task Test_WithItsRuleSwitchedOff_Fails(string name)
    {
        var rule = Enum.Parse<WorkflowRule>(name);
        var test = (WorkflowTest)Activator.CreateInstance(Tests[rule].Class, output)!;
        test.DisabledRules = rule;
        try
        {
            var failure = await Record.ExceptionAsync(() => (Task)Tests[rule].Class.GetMethod(Tests[rule].Test)!.Invoke(test, null)!);

            // A timeout would say nothing about the rule.
            output.WriteLine($"{failure}");
            Assert.True(failure is Xunit.Sdk.XunitException || failure?.Message.Contains("is blocked", StringComparison.Ordinal) == true, $"{failure}");
        }
        finally
        {
            await test.DisposeAsync();
        }
    }
}
