using Mesh.Background;
using Mesh.Keys;
using Mesh.Storage;
using static Mesh.Tests.Background.KeyRows;

namespace Mesh.Tests.Background;

public sealed class AdmissionPlanTests
{
    private static readonly StoredMessage Running = Job(state: WorkState.Running);

    [Theory]
    [InlineData("Scheduled", 5, 9, "2 Scheduled 5")]
    [InlineData("Scheduled", 9, 5, "2 Scheduled 5")]
    [InlineData("Scheduled", 5, null, "2 Queued")]
    [InlineData("Queued", null, 9, "2 Queued")]
    [InlineData("Retrying", 5, 9, "2 Scheduled 5")]
    [InlineData("New", 5, 9, "2 Scheduled 5")]
    [InlineData("Failed", null, 9, "2 Scheduled 9")]
    public void Accept_JobIsNotRunning_ReplacesItAndRunsNoLaterThanEither(string state, int? oldDue, int? newDue, string expected) =>
        Assert.Equal(expected, new KeyRows(Job(oldDue, Enum.Parse<WorkState>(state)), Job(newDue)).Admit());

    [Theory]
    [InlineData("Retrying")]
    [InlineData("Failed")]
    public void Accept_FailedAttemptHasEnqueuedItsSuccessor_KeepsItBehindTheJob(string state)
    {
        var rows = new KeyRows(Job(1, Enum.Parse<WorkState>(state)), Job(9, links: FromJob));

        Assert.Equal($"1 {state} 1, 2 New 9", rows.Admit());
        Assert.DoesNotContain(rows.All, row => row.AwaitsAdmission);
        Assert.Empty(rows.Plan().GetChanges());
    }

    [Fact]
    public void Accept_SuccessorWasImportedWithItsJob_KeepsItBehindTheJob()
    {
        var exported = new MessageItem(new("mail", "welcome/17"), Job(9, links: new() { Parent = new(47) }));
        var rows = new KeyRows(Job(1, WorkState.Queued), ((MessageItem)Mesh.Administration.PortableLinks.PrepareImport(exported)).Message);

        Assert.Equal("1 Queued 1, 2 New 9", rows.Admit());
    }

    [Fact]
    public void CreateRecord_WaitingJobIsCanceledDuringAnAttempt_LeavesTheRecordToThatAttempt()
    {
        var plan = new KeyRows(Job(state: WorkState.Running), Job(), Cancel(links: FromJob), Job(9, links: FromJob)).Plan();

        Assert.Single(plan.Removed);
        Assert.Null(AdmissionReports.CreateRecord(plan, new() { Name = "mail" }, Now));
    }

    [Fact]
    public void Accept_QueuedJobIsReplacedTwice_KeepsTheTimeAtWhichItWasSent()
    {
        var rows = new KeyRows(Job(state: WorkState.Queued) with { Id = Guid.CreateVersion7(Now.AddMinutes(-5)) }, Job());
        Assert.Equal("2 Queued -5", rows.Admit());

        rows.Add(Job());

        Assert.Equal("3 Queued -5", rows.Admit());
    }

    [Fact]
    public void Accept_CrashedJobIsReplaced_MakesTheNewJobASuspect()
    {
        var rows = new KeyRows(Job(state: WorkState.Queued) with { Crashes = 1 }, Job(), Job());

        rows.Admit();

        Assert.Equal((3, 1), (Assert.Single(rows.All).Seq, rows.All[0].Crashes));
    }

    [Fact]
    public void Accept_OperatorRetriesARefusedRow_LeavesALaterJobAlone()
    {
        var error = WorkRow.WriteError(new("refused"));

        Assert.Equal("2 Queued", new KeyRows(Job() with { Error = error }, Job(state: WorkState.Queued)).Admit());
        Assert.Equal("2 Queued", new KeyRows(Cancel() with { Error = error }, Job(state: WorkState.Queued)).Admit());
    }

    [Fact]
    public void Accept_JobIsRunning_KeepsTheNewestJobNewUntilTheAttemptEnds()
    {
        var rows = new KeyRows(Running, Job(5), Job(9));

        Assert.Equal("1 Running, 3 New 5", rows.Admit());
        rows.EndAttempts();
        Assert.Equal("3 Scheduled 5", rows.Admit());
    }

    [Fact]
    public void Accept_CrashedJobHasALease_WaitsForIt() =>
        Assert.Equal("1 Queued, 2 New", new KeyRows(Job(state: WorkState.Queued) with { LeaseUntil = Now }, Cancel()).Admit());

    [Fact]
    public void Accept_JobFollowsACancellation_KeepsItsOwnDueTime()
    {
        var rows = new KeyRows(Job(state: WorkState.Queued), Cancel(), Job(9));

        var removed = Assert.Single(rows.Plan().Removed);

        Assert.Equal((1, true), (removed.Row.Seq, removed.IsCanceled));
        Assert.Equal("3 Scheduled 9", rows.Admit());
    }

    [Fact]
    public void Accept_RunningJobIsCanceled_RemovesOnlyItsSuccessors()
    {
        var rows = new KeyRows(Running, Cancel(), Job(9), Job(links: FromJob), Job(links: FromCallee));

        Assert.Equal("1 Running, 2 New, 3 New 9, 5 New", rows.Admit());
        rows.EndAttempts();
        Assert.Equal(5, Assert.Single(rows.Plan().Removed).Row.Seq); // the record of the ID shows its cancellation
        Assert.Equal("3 Scheduled 9", rows.Admit());
    }

    [Fact]
    public void Accept_JobCancelsAndEnqueuesItself_KeepsTheSuccessor() =>
        Assert.Equal("3 Scheduled 9", new KeyRows(Job(), Cancel(links: FromJob), Job(9, links: FromJob)).Admit());

    [Fact]
    public void Accept_ManyCancellationsOfARunningJob_KeepsTheLast() =>
        Assert.Equal("1 Running, 5 New", new KeyRows(Running, Cancel(), Job(), Cancel(), Cancel()).Admit());

    [Fact]
    public void Accept_NamedMessage_ReplacesTheMessageAndItsDueTime() => Assert.Equal(
        "2 Scheduled 1, 3 Scheduled 9",
        new KeyRows(Delayed("a", -1, WorkState.Queued), Delayed("b", 1, WorkState.Scheduled), Delayed("a", 9)).Admit());

    [Fact]
    public void Accept_ListIsPartial_KeepsTheCancellationForUnlistedSuccessors()
    {
        var rows = new KeyRows([Cancel(), .. Enumerable.Repeat(Job(links: FromJob), RowListing.MaxNew - 1)]);

        Assert.Equal("1 New", rows.Admit());
        Assert.Equal("", rows.Admit());
    }

    [Fact]
    public void Refuse_SenderHasNoAccess_ParksItsRowsWithoutAnEffect()
    {
        var rows = new KeyRows(Job(9, WorkState.Scheduled), Job(), Cancel()) { Refused = { 2, 3 } };

        Assert.Equal("1 Scheduled 9, 2 Failed, 3 Failed", rows.Admit());
        Assert.Equal([false, true, true], rows.All.Select(row => row.IsRefused));
    }

    [Fact]
    public void UncontestedJob_AnotherRowWaitsForTheAttempt_IsNull()
    {
        Assert.Equal(1, new KeyRows(Running, Delayed("a", 1)).Plan().UncontestedJob?.Seq);
        Assert.Null(new KeyRows(Running, Cancel()).Plan().UncontestedJob);
        Assert.Null(new KeyRows(Running, Job()) { Undecided = { 2 } }.Plan().UncontestedJob);
    }

    [Fact]
    public void Defer_CheckHasThrown_CountsTheFailureAndHoldsTheCoveredRow()
    {
        var (job, cancellation) = (ToRow(Job(state: WorkState.Queued)), ToRow(Cancel() with { Failures = 2 }));
        var plan = new AdmissionPlan([job, cancellation], Now);

        plan.Defer(cancellation, WorkRow.WriteError(new("why")));

        var update = Assert.Single(plan.GetChanges()).Update;
        Assert.Equal((WorkState.New, 3), (update?.State, update?.Failures));
        Assert.Equal(Now.AddSeconds(4), plan.FindHold(job));
    }

    [Theory]
    [InlineData(false, "3 Scheduled 9")]
    [InlineData(true, "2 Failed, 3 Queued")]
    public void Defer_JobFollowsTheCancellation_GetsItsDueTimeAfterTheCheck(bool isRefused, string expected)
    {
        var rows = new KeyRows(Job(state: WorkState.Queued), Cancel(), Job(9)) { Undecided = { 2 } };
        rows.Admit();

        rows.Undecided.Clear();
        rows.Refused.UnionWith(isRefused ? [2] : []);

        Assert.Equal(expected, rows.Admit());
    }

    [Fact]
    public void Defer_SuccessorFollowsTheCancellation_DoesNotReplaceALaterJob()
    {
        var rows = new KeyRows(Cancel(), Job(), Job(links: FromJob)) { Undecided = { 1 } };
        rows.Admit();

        rows.Undecided.Clear();

        Assert.Equal("2 Queued", rows.Admit());
    }

    [Fact]
    public void Defer_CanceledAttemptHasSentTheRow_RemovesItWithTheCancellation() =>
        Assert.Equal("", new KeyRows(Cancel(), Job(links: FromJob)) { Undecided = { 2 } }.Admit());

    [Fact]
    public void ReleaseDue_SeveralMessages_MovesThemToTheEndInTheOrderOfTheirTimes()
    {
        var rows = new KeyRows(Delayed("a", -1, WorkState.Scheduled), Delayed("b", -2, WorkState.Scheduled), Delayed("c", 1, WorkState.Scheduled));
        var plan = rows.Plan();

        plan.ReleaseDue(heldUntil: null);

        Assert.Equal("3 Scheduled 1, 4 Queued -2, 5 Queued -1", rows.Admit(plan));
        Assert.Equal([3, 2, 1], rows.All.Select(row => ToRow(row).SentAs));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void ReleaseDue_RemindersAreHeldOrACancellationIsUndecided_PostponesTheMessage(bool holdsReminders)
    {
        var rows = new KeyRows(Delayed("a", -1, WorkState.Scheduled));
        if (!holdsReminders)
        {
            rows.Add(Cancel(CancellationMethods.Message) with { Label = "a" });
            rows.Undecided.Add(2);
        }

        var plan = rows.Plan();
        plan.ReleaseDue(holdsReminders ? Now.AddSeconds(1) : null);
        rows.Admit(plan);

        Assert.Equal((1, WorkState.Scheduled, Now.AddSeconds(1)), (rows.All[0].Seq, rows.All[0].State, rows.All[0].Due));
    }

    [Fact]
    public void Admit_RandomRows_KeepsTheInvariants() => Assert.All(Enumerable.Range(0, 2_000), seed =>
    {
        var random = new Random(seed);
        var first = Job(state: random.GetItems([WorkState.Running, WorkState.Queued, WorkState.Failed], 1)[0]);
        RowLinks?[] senders = first.IsHeld ? [null, null, FromJob, FromCallee] : [null];
        var rows = new KeyRows(first);
        List<StoredMessage> sent = [rows.All[0]];
        for (var remaining = random.Next(1, 10); remaining > 0; remaining--)
        {
            var sender = senders[random.Next(senders.Length)];
            rows.Add(random.Next(3) == 0 ? Cancel(links: sender) : Job(random.Next(2) == 0 ? null : random.Next(1, 9), links: sender));
            sent.Add(rows.All[^1]);
            rows.Undecided.UnionWith(random.Next(8) == 0 ? [sent[^1].Seq] : []);
            if (random.Next(2) == 0)
            {
                AdmitAndCheck(rows);
            }
        }

        rows.Undecided.Clear();
        AdmitAndCheck(rows);
        Assert.InRange(rows.All.Count(row => row.State == WorkState.New), 0, 4);
        rows.EndAttempts();
        AdmitAndCheck(rows);

        Assert.DoesNotContain(rows.All, row => row.State == WorkState.New);
        Assert.Equal(FindNewestUncanceledJob(sent)?.Seq, rows.All.SingleOrDefault()?.Seq);
    });

    /// <summary><see cref="KeyRows.Admit"/> checks that no held row is changed.</summary>
    private static void AdmitAndCheck(KeyRows rows)
    {
        rows.Admit();

        Assert.InRange(rows.All.Count(row => row.Kind == WorkKind.Job && row.State != WorkState.New), 0, 1);
        Assert.Empty(rows.Plan().GetChanges());
    }

    /// <summary>Applies the rows one at a time. A row has no effect if its attempt was canceled before, or if another sender's job waits.</summary>
    private static StoredMessage? FindNewestUncanceledJob(List<StoredMessage> sent)
    {
        StoredMessage? newest = null;
        var (isJobStopped, isCalleeStopped) = (false, false);
        foreach (var row in sent.Where(row => !row.IsHeld))
        {
            var parent = ToRow(row).Links?.Parent;
            if (parent is not null && (parent.IsCallee ? isCalleeStopped : isJobStopped))
            {
                continue;
            }

            var givesWay = parent is not null && newest is not null && ToRow(newest).Links?.Parent is null;
            newest = row.Kind != WorkKind.Job ? null : givesWay ? newest : row;
            isJobStopped |= row.Kind == WorkKind.Cancellation && parent is not { IsCallee: false };
            isCalleeStopped |= row.Kind == WorkKind.Cancellation && parent is null;
        }

        return newest;
    }
}
