using Mesh.Background;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Tests.Background;

public sealed class JobRulesTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly DurableKey Key = new("mail", "welcome/17");

    [Fact]
    public void JobRows_StoredMethods_AreThoseOfTheCodec()
    {
        var generated = $"{JobRows.KeyMark}{Guid.Empty:N}";

        Assert.Equal(JobRows.DeferredMethod, CreateJob(Now).Method);
        Assert.Equal(JobRows.CancelMethod, Deferral.CreateCancellation(Deferral.JobName).ToStored().Method);
        Assert.Equal([true, true, false, true], MessageCodec.GetStoredNames("run").Select(method => JobRows.IsForWorkers(generated, method)));
    }

    [Theory]
    [InlineData(0, null, 0, false, MeshJobState.Queued)]
    [InlineData(9, 9, 0, false, MeshJobState.Scheduled)]
    [InlineData(9, null, 0, false, MeshJobState.Scheduled)] // no node has postponed the row yet
    [InlineData(0, 9, 0, false, MeshJobState.Queued)] // waits for its cancellation
    [InlineData(0, null, -100, false, MeshJobState.Running)]
    [InlineData(9, null, -100, false, MeshJobState.Scheduled)] // a key has taken the row only to postpone it
    [InlineData(0, 30, -99, true, MeshJobState.Running)]
    [InlineData(0, 9, 1, true, MeshJobState.Retrying)]
    [InlineData(0, 9, 0, true, MeshJobState.Retrying)] // has asked for a later try
    [InlineData(0, 0, 1, true, MeshJobState.Queued)]
    public void ToJobState_RowThatIsNotParked_NamesItsState(int delaySeconds, int? postponedSeconds, int tries, bool hasError, MeshJobState state)
    {
        var job = CreateJob(Now.AddSeconds(delaySeconds));
        job = job with { Tries = tries, Body = hasError ? RowCodec.SetError(job.Body, new("broken")) : job.Body };
        var row = RowCodec.Decode(Key, job, postponedSeconds is { } seconds ? Now.AddSeconds(seconds) : null);

        Assert.Equal(state, JobRules.ToJobState(row, isDelayed: JobRules.FindLaterTime(row, Now) is not null, Now));
    }

    [Fact]
    public void ToJobState_ParkedRow_IsFailed() =>
        Assert.Equal(MeshJobState.Failed, JobRules.ToJobState(RowCodec.Decode(Key, CreateJob(Now), isParked: true), isDelayed: false, Now));

    [Fact]
    public void FindLaterTime_DueTimeBetweenMilliseconds_HasThePrecisionOfTheStores()
    {
        Assert.Null(JobRules.FindLaterTime(RowCodec.Decode(Key, CreateJob(Now.AddTicks(9_999))), Now));
        Assert.Equal(Now.AddMilliseconds(1), JobRules.FindLaterTime(RowCodec.Decode(Key, CreateJob(Now.AddTicks(10_001))), Now));
    }

    [Fact]
    public void FindLaterTime_ImmediateJobFromAClockThatIsAhead_DoesNotWait() =>
        Assert.Null(JobRules.FindLaterTime(RowCodec.Decode(Key, CreateJob(Now.AddMinutes(1), isImmediate: true)), Now));

    [Theory]
    [InlineData("J", 0, null, null)]
    [InlineData("JJJ", 2, 0, null)]
    [InlineData("JCJC", 0, null, 1)]
    [InlineData("JCJ", 2, null, null)]
    [InlineData("JCJJC", 3, 2, 4)]
    [InlineData("jJ", 1, null, null)]
    [InlineData("JcJc", 2, 0, null)]
    public void FindOriginalAndCancellation_RowsOfAKey_FollowTheirOrder(string log, int job, int? original, int? cancellation)
    {
        var rows = CreateRows(Key, log);

        Assert.Equal(original, (int?)JobRules.FindOriginal(rows, job, Now)?.Seq);
        Assert.Equal(cancellation, (int?)JobRules.FindCancellation(rows, job)?.Seq);
    }

    [Fact]
    public void FindOriginal_MeshHasChosenTheKey_FindsNone() =>
        Assert.Null(JobRules.FindOriginal(CreateRows(new("mail", $"{JobRows.KeyMark}{Guid.Empty:N}"), "JJ"), 1, Now));

    [Fact]
    public void FindOriginal_DuplicateHasCommittedLate_PrefersTheScheduledJob()
    {
        var rows = CreateRows(Key, "JJ");
        rows[1] = RowCodec.Decode(Key, rows[1].Encoded, Now.AddHours(1));

        Assert.Same(rows[1], JobRules.FindOriginal(rows, 0, Now));
    }

    /// <summary>J is a job, and C is a cancellation. A small letter stands for a row whose sender was refused.</summary>
    private static WorkRow[] CreateRows(DurableKey key, string log) =>
    [
        .. log.Select((letter, number) => RowCodec.Decode(
            key,
            new(number, letter is 'J' or 'j' ? JobRows.DeferredMethod : JobRows.CancelMethod, [], char.IsLower(letter) ? 100 : 0),
            isParked: char.IsLower(letter))),
    ];

    private static StoredMessage CreateJob(DateTimeOffset due, bool isImmediate = false)
    {
        var call = new StoredCall("run", "{}"u8.ToArray()) { Deferral = new("run", Deferral.JobName) { Due = due, IsImmediate = isImmediate } };
        var (method, arguments) = call.ToStored();
        return new(1, method, arguments, Tries: 0);
    }
}
