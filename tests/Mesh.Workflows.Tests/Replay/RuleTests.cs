using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

/// <summary>
/// Switches each workflow safeguard off, and checks that a test which needs the safeguard then fails. The simulation does the same for the
/// safeguards that need a paused node or the core.
/// </summary>
public sealed class RuleTests(ITestOutputHelper output)
{
    private static readonly Dictionary<Safeguard, (Type Class, string Test)> Tests = new()
    {
        [Safeguard.OpenOperationsMatch] = (typeof(CodeChangeTests), nameof(CodeChangeTests.RemovedOpenWait_Blocks)),
        [Safeguard.UniqueOperationNames] = (typeof(FaultTests), nameof(FaultTests.Name_ThatIsUsedTwice_Blocks)),
        [Safeguard.RecordedOrder] = (typeof(WaitTests), nameof(WaitTests.Race_ThatTheSecondTaskWins_HasTheSameWinnerInAReplay)),
        [Safeguard.EventOrder] =
            (typeof(WaitTests), nameof(WaitTests.Signal_AfterItsTimeoutWhileTheInstanceIsBlocked_DoesNotBeatTheTimeout)),
        [Safeguard.StepsBeginAfterCommit] = (typeof(StepTests), nameof(StepTests.Step_OfACommitThatFails_DoesNotRun)),
        [Safeguard.OnlyCurrentAttemptCounts] = (typeof(StepTests), nameof(StepTests.Report_OfAnotherAttempt_IsIgnored)),
        [Safeguard.StepLeasesAreRenewed] = (typeof(StepTests), nameof(StepTests.Step_OfFiveMinutesWhoseKeyMoves_RunsOnce)),
        [Safeguard.LostAttemptsBlock] = (typeof(StepTests), nameof(StepTests.Step_ThatThreeLostNodesHaveRun_BlocksUntilItIsResumed)),
        [Safeguard.DrainSteps] = (typeof(StepTests), nameof(StepTests.Step_OnANodeThatStops_IsHandedBackInTimeWithoutCountingAnAttempt)),
        [Safeguard.StepsGetCopies] = (typeof(StepTests), nameof(StepTests.Steps_InAForLoop_SeeTheirOwnCounter)),
        [Safeguard.RefusalsAreFinal] =
            (typeof(StepTests), nameof(StepTests.Step_ThatRefuses_IsNotRetriedAndFailsTheInstanceWithItsDetails)),
        [Safeguard.SignalsAreStored] = (typeof(WaitTests), nameof(WaitTests.Signals_ThatArriveEarly_AreReceivedInTheirOrder)),
        [Safeguard.SignalsWaitForAnAwait] = (typeof(WaitTests), nameof(WaitTests.Receive_WhileTheLoserOfARaceStillWaits_GetsTheSignal)),
        [Safeguard.CancellationAwaitsSteps] =
            (typeof(CancellationTests), nameof(CancellationTests.Cancel_ThatMeetsASuccess_LeavesItASuccess)),
        [Safeguard.EndAwaitsWork] = (typeof(WaitTests), nameof(WaitTests.Instance_WhoseMethodHasEnded_DropsOpenWaitsAndAwaitsOpenSteps)),
        [Safeguard.BugsBlock] = (typeof(FaultTests), nameof(FaultTests.Bug_KeepsItsEventButNoConsequence_AndADeploymentRepairsIt)),
        [Safeguard.LoopsDiscardRounds] = (typeof(LoopTests), nameof(LoopTests.Loop_KeepsOnlyItsCurrentRound)),
        [Safeguard.ReplayCoversHistory] = (typeof(CodeChangeTests), nameof(CodeChangeTests.RenamedStep_DoesNotRunTwice)),
        [Safeguard.AddedOperationsRunLate] = (typeof(CodeChangeTests), nameof(CodeChangeTests.AddedStep_RunsLateAndIsShownAsSuch)),
        [Safeguard.OneThread] = (typeof(FaultTests), nameof(FaultTests.Await_OfSomethingElse_BlocksInTheFirstRun)),
        [Safeguard.SameBuildReplaysExactly] = (typeof(FaultTests), nameof(FaultTests.Replay_OfTheSameBuildThatAddsAStep_Blocks)),
        [Safeguard.BatchedReports] = (typeof(StepTests), nameof(StepTests.Steps_ThatEndTogether_ShareCommits)),
        [Safeguard.ViewsSurviveLoops] = (typeof(ViewTests), nameof(ViewTests.View_OfAFinishedRound_SurvivesAReplay)),
        [Safeguard.FeaturesRaiseFormat] =
            (typeof(ViewTests), nameof(ViewTests.View_ThatADeploymentAdds_IsStoredByTheNextTurnInTheExtendedFormat)),
        [Safeguard.RequestsAreStoredOnce] = (typeof(RequestTests), nameof(RequestTests.Request_WithARepeatedId_GetsTheSameAnswer)),
        [Safeguard.OpenRequestsAreRefused] = (typeof(RequestTests), nameof(RequestTests.Requests_ThatAreOpenAtTheEnd_AreRefused)),
        [Safeguard.RunsAreSeparate] = (typeof(LifeTests), nameof(LifeTests.Restart_AfterTheEnd_HasItsOwnStepIdsChildrenHistoryAndView)),
        [Safeguard.RetriesRespectCompensation] = (typeof(RetryTests), nameof(RetryTests.Retry_AfterACompensation_IsRefused)),
        [Safeguard.OnlyCurrentCheckpointsCount] =
            (typeof(CheckpointTests), nameof(CheckpointTests.Checkpoint_OfAnotherAttemptOrOutOfOrder_IsNotStored)),
        [Safeguard.ProgressResetsLostAttempts] =
            (typeof(CheckpointTests), nameof(CheckpointTests.Step_ThatProgressesBetweenCrashes_IsNotBlocked)),
        [Safeguard.EndedAttemptsRelease] = (typeof(LimitTests), nameof(LimitTests.Slot_HoweverItsAttemptEnds_IsReleasedAtOnce)),
        [Safeguard.UnusedGrantsAreReleased] =
            (typeof(LimitTests), nameof(LimitTests.Grant_ToABlockedInstance_IsReleasedAndAskedForAgainAfterTheRepair)),
        [Safeguard.HoldersAreChecked] = (typeof(LimitTests), nameof(LimitTests.Slot_WhoseReleaseWasDropped_IsReclaimed)),
        [Safeguard.WaitersAskAgain] = (typeof(LimitTests), nameof(LimitTests.Step_WhoseAskWasDropped_AsksAgain)),
        [Safeguard.RequestsYieldToHandover] =
            (typeof(RequestTests), nameof(RequestTests.Request_WhoseNodeStops_DoesNotHoldTheDrainAndIsAnsweredByTheNextOwner)),
        [Safeguard.UnreceivedSignalsRestart] =
            (typeof(StartingSignalTests), nameof(StartingSignalTests.Signal_WhoseCommitEndsAnIdleRun_StartsTheNextRun)),
        [Safeguard.ParentsGetTheirOwnRun] =
            (typeof(LifeTests), nameof(LifeTests.Restart_OfAChildBeforeItsParentAsksForTheResult_FailsTheOperation)),
    };

    /// <summary>The workflow safeguards, which end the enum. A new one fails here until it has a test.</summary>
    /// <remarks>Only the simulation can pause a node between a step's lease and its start.</remarks>
    public static TheoryData<string> SafeguardsUnderTest =>
    [
        .. Enum.GetValues<Safeguard>()
            .Where(safeguard => safeguard is >= Safeguard.OpenOperationsMatch and not Safeguard.StepsBeginWithinLease)
            .Select(safeguard => safeguard.ToString()),
    ];

    [Theory]
    [MemberData(nameof(SafeguardsUnderTest))]
    public async Task Test_WithItsSafeguardSwitchedOff_Fails(string name)
    {
        var safeguard = Enum.Parse<Safeguard>(name);
        var test = (WorkflowTest)Activator.CreateInstance(Tests[safeguard].Class, output)!;
        test.SwitchOff(safeguard);
        try
        {
            var failure = await Record.ExceptionAsync(
                () => (Task)Tests[safeguard].Class.GetMethod(Tests[safeguard].Test)!.Invoke(test, null)!);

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
