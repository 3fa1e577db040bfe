using Mesh.Background;
using Mesh.Keys;
using Mesh.Storage;
using static Mesh.Tests.Background.KeyRows;

namespace Mesh.Tests.Background;

public sealed class AdmissionRulesTests
{
    private static readonly Guid Id = Guid.Parse("0af76519-16cd-43dd-8448-eb211c80319c");

    [Fact]
    public void SelectNew_LowerNumberHasCommittedLater_FollowsTheCommits()
    {
        StoredMessage[] rows =
        [
            Job() with { Seq = 1, CommitOrder = 5 }, Cancel() with { Seq = 2, CommitOrder = 4 }, Job(state: WorkState.Queued) with { Seq = 3 },
        ];

        Assert.Equal([2, 1], AdmissionRules.SelectNew(rows.Select(ToRow)).Select(row => row.Seq));
    }

    [Fact]
    public void Covers_JobOrItsCancellation_CoversOnlyJobs()
    {
        StoredMessage[] rows = [Job(), Job(state: WorkState.Failed) with { IsRefused = true }, Delayed("a", 1), Cancel()];

        Assert.Equal([true, false, false, false], Covers(Job(), rows));
        Assert.Equal([true, true, false, false], Covers(Cancel(), rows));
    }

    [Fact]
    public void Covers_Name_CoversOnlyMessagesWithThatName()
    {
        StoredMessage[] rows = [Delayed("a", 1), Delayed("b", 1), Delayed(name: null, 1), Job() with { Label = "a" }];

        Assert.Equal([true, false, false, false], Covers(Delayed("a", 2), rows));
        Assert.Equal([true, false, false, false], Covers(Cancel(CancellationMethods.Message) with { Label = "a" }, rows));
    }

    [Fact]
    public void Covers_CancellationWithoutAName_CoversOnlyTheRowWithItsId()
    {
        StoredMessage[] rows = [Delayed(name: null, 1) with { Id = Id }, Delayed(name: null, 1)];

        Assert.Equal([true, false], Covers(Cancel(CancellationMethods.Message, new() { Cancels = Id }), rows));
        Assert.Equal([false, false], Covers(Cancel(CancellationMethods.Message), rows));
    }

    [Theory]
    [InlineData(4, null, false, true)]
    [InlineData(6, null, false, false)] // sent after the deleting message
    [InlineData(6, null, true, true)] // the key has sent it to itself before it ran the deleting message
    [InlineData(10, null, true, false)] // the key has sent it to itself after the deletion
    [InlineData(10, 4L, false, true)] // has joined the mailbox since
    public void Covers_Deletion_CoversWhatWasSentBeforeIt(long seq, long? sentAs, bool isOwn, bool expected)
    {
        var deletion = Cancel(CancellationMethods.Key, new() { DeletedIn = 5 }) with { Seq = 9 };
        var links = new RowLinks { SentAs = sentAs, IsOwn = isOwn };

        Assert.Equal([expected, expected], Covers(deletion, Delayed("a", 1, links: links) with { Seq = seq }, Job(links: links) with { Seq = seq }));
    }

    [Fact]
    public void Covers_Deletion_SparesPlainMessagesAndThoseThatItKeeps()
    {
        var deletion = Cancel(CancellationMethods.Key, new() { Keeps = [Id] }) with { Seq = 9 };

        Assert.Equal([false, false], Covers(deletion, new(1, "add", []), Delayed("a", 1, links: new() { IsOwn = true }) with { Id = Id }));
    }

    [Fact]
    public void CoversSuccessor_EachSender_SparesWhatTheSameSenderEnqueuesNext()
    {
        Assert.Equal([false, true, true], CoversSuccessors(Cancel()));
        Assert.Equal([false, true, false], CoversSuccessors(Cancel(links: FromCallee)));
        Assert.Equal([false, false, false], CoversSuccessors(Cancel(links: FromJob)));
        Assert.Equal([false, false, false], CoversSuccessors(Cancel(CancellationMethods.Key)));

        static IEnumerable<bool> CoversSuccessors(StoredMessage cancellation) => new[] { Job(), Job(links: FromJob), Job(links: FromCallee) }
            .Select(later => AdmissionRules.CoversSuccessor(ToRow(cancellation), ToRow(later)));
    }

    [Fact]
    public void Repeats_LaterCancellationCoversLess_ReturnsFalse()
    {
        var named = Cancel(CancellationMethods.Message) with { Label = "a" };

        Assert.True(Repeats(Cancel(), Cancel(links: FromJob)));
        Assert.True(Repeats(named, named));
        Assert.False(Repeats(Cancel(links: FromJob), Cancel()));
        Assert.False(Repeats(Cancel(links: FromJob), Cancel(links: FromCallee)));
        Assert.False(Repeats(named with { Label = "b" }, named));
        Assert.False(Repeats(Cancel(CancellationMethods.Key), Cancel(CancellationMethods.Key)));

        static bool Repeats(StoredMessage later, StoredMessage earlier) => AdmissionRules.Repeats(ToRow(later), ToRow(earlier));
    }

    [Fact]
    public void AreEqualCalls_OtherMethodArgumentsOrCaller_ReturnsFalse()
    {
        StoredMessage[] others =
        [
            Job(5) with { Envelope = [.. """{"context":{"optional":{"trace":7}}}"""u8] },
            Job() with { Method = "stop" },
            Job() with { Body = [.. """{"n":1}"""u8] },
            Job() with { Envelope = [.. """{"context":{"identity":{"caller":{"tenant":"acme"}}}}"""u8] },
        ];

        Assert.Equal([true, false, false, false], others.Select(other => AdmissionRules.AreEqualCalls(ToRow(Job()), ToRow(other))));
    }

    [Theory]
    [InlineData(0, null)]
    [InlineData(1, 1)]
    [InlineData(3, 4)]
    [InlineData(5_000, 60)]
    public void FindNextCheck_ChecksHaveThrown_DoublesThePauseUpToAMinute(int failures, int? seconds)
    {
        var row = ToRow(Job() with { Failures = failures, Error = WorkRow.WriteError(new("why") { At = Now }) });

        Assert.Equal(Now + (seconds * TimeSpan.FromSeconds(1)), AdmissionRules.FindNextCheck(row));
    }

    private static IEnumerable<bool> Covers(StoredMessage change, params StoredMessage[] rows) =>
        rows.Select(row => AdmissionRules.Covers(ToRow(change), ToRow(row)));
}
