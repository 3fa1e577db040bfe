using Mesh.Storage.Groups;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Storage.Tests.Groups;

public sealed class GroupRunnerTests : IAsyncDisposable
{
    private readonly FakeTimeProvider _clock = new();
    private readonly List<(string Keys, TaskCompletionSource End)> _groups = [];
    private readonly GroupRunner _runner;

    public GroupRunnerTests() => _runner = new GroupRunner(RunAsync, maxGroups: 2, maxWaiting: 100, _clock);

    [Fact]
    public void WhatComesWhileAGroupIsUnderWaySharesTheNextOne()
    {
        Add("a", "b", "c");
        Assert.Equal("a", Groups);

        End(0);
        Assert.Equal("a, b c", Groups);
    }

    [Fact]
    public void BesideAGroupThatTakesLongRunsAnotherOneButNoThird()
    {
        Add("a", "b");
        _clock.Advance(TimeSpan.FromMilliseconds(20));
        Assert.Equal("a, b", Groups);

        Add("c");
        _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal("a, b", Groups);

        End(1);
        Assert.Equal("a, b, c", Groups);
    }

    [Theory]
    [InlineData(900, true)]
    [InlineData(1_000, false)]
    public void GiveUp_EntryWaits_BlamesTheNodeOnlyWhileTheStoreAnswers(int silentMilliseconds, bool blamesNode)
    {
        Add("a", "b");
        _clock.Advance(TimeSpan.FromSeconds(5));
        Add("c");
        End(0);
        var waiting = new Entry("d");
        _runner.Add(waiting);
        _clock.Advance(TimeSpan.FromMilliseconds(silentMilliseconds));

        _runner.GiveUp(waiting);

        Assert.Equal(blamesNode, StoreOverload.IsReasonFor(waiting.Obstacle!));
    }

    [Fact]
    public void AFullGroupDoesNotWaitForTheOneBefore()
    {
        Add("a");
        Add([.. Enumerable.Range(0, GroupQueue.MaxKeys + 1).Select(number => $"{number}")]);

        Assert.Equal([1, GroupQueue.MaxKeys], _groups.Select(group => group.Keys.Split(' ').Length));
    }

    [Fact]
    public void Add_GroupsSpendTheirTimeInQueues_RunsOneGroupAtATimeUntilOneIsSlow()
    {
        RunGroup("fast", milliseconds: 1);
        for (var group = 0; group < 8; group++)
        {
            RunGroup("queued", milliseconds: 16);
        }

        _groups.Clear();
        Add("a", "b");
        _clock.Advance(TimeSpan.FromMilliseconds(16));
        End(0);
        Add("c");
        _clock.Advance(TimeSpan.FromMilliseconds(16));
        Assert.Equal("a, b", Groups);

        _clock.Advance(TimeSpan.FromMilliseconds(20));
        Assert.Equal("a, b, c", Groups);
    }

    [Fact]
    public void Add_GroupsSpendTheirTimeInTheNetwork_StartsASecondGroupAtOnce()
    {
        RunGroup("first", milliseconds: 2);

        Add("a", "b", "c", "d");
        Assert.Equal("first, a, b", Groups);

        _clock.Advance(TimeSpan.FromMilliseconds(2));
        End(1);
        Assert.Equal("first, a, b, c d", Groups);
    }

    [Fact]
    public void EndGroup_TooFewEntriesAreWaiting_LeavesThemUntilTheRunningGroupIsSlow()
    {
        RunGroup("first", milliseconds: 2);
        Add("a", "b", "c", "d", "e");
        _clock.Advance(TimeSpan.FromMilliseconds(2));
        End(1);
        Add("f");

        End(2);
        Assert.Equal("first, a, b, c d e", Groups);

        _clock.Advance(GroupPolicy.SlowGroup);
        Assert.Equal("first, a, b, c d e, f", Groups);
    }

    [Fact]
    public void Add_TheOnlyGroupPausesAfterAFailure_WaitsForTheRetry()
    {
        RunGroup("first", milliseconds: 2);
        Add("a");
        _groups[1].End.SetException(new DatabaseException(DatabaseFault.NotReached, "the server is down"));

        Add("b");
        Assert.Equal("first, a", Groups);

        _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal("first, a, a b", Groups);
    }

    [Fact]
    public async Task DisposeAsync_EntriesWaitForTheirShare_RunsThemWhenAGroupEnds()
    {
        RunGroup("first", milliseconds: 2);
        Add("a", "b", "c", "d", "e");
        _clock.Advance(TimeSpan.FromMilliseconds(2));
        End(1);
        Add("f");

        var closing = _runner.DisposeAsync();
        End(2);
        Assert.Equal("first, a, b, c d e, f", Groups);

        End(3);
        End(4);
        await closing;
    }

    [Fact]
    public async Task Commit_DeadlinePassesWhileItsGroupRuns_IsInDoubt()
    {
        var commit = new CommitEntry(
            new KeyCommit { Before = new KeyVersion(new DurableKey("account", "a"), 0, 0) }, TaskCreationOptions.None, default);
        _runner.Add(commit);

        _runner.GiveUp(commit);
        _clock.Advance(TimeSpan.FromMilliseconds(49));
        Assert.False(commit.IsDone); // its answer may be on its way

        _clock.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Equal(CommitOutcome.InDoubt, (await commit.Result).Outcome);
    }

    public async ValueTask DisposeAsync()
    {
        while (_groups.Find(group => !group.End.Task.IsCompleted).End is { } end)
        {
            end.SetResult();
        }

        await _runner.DisposeAsync();
    }

    private string Groups => string.Join(", ", _groups.Select(group => group.Keys));

    private void Add(params string[] keys)
    {
        foreach (var key in keys)
        {
            _runner.Add(new Entry(key));
        }
    }

    private void RunGroup(string key, int milliseconds)
    {
        Add(key);
        _clock.Advance(TimeSpan.FromMilliseconds(milliseconds));
        End(_groups.Count - 1);
    }

    /// <summary>Ends a group. When it returns, the next one has begun.</summary>
    private void End(int group)
    {
        SynchronizationContext.SetSynchronizationContext(null); // with one, what follows would run on another thread
        _groups[group].End.SetResult();
    }

    private async Task RunAsync(IReadOnlyList<GroupEntry> group)
    {
        var end = new TaskCompletionSource();
        _groups.Add((string.Join(' ', group.Select(entry => entry.Key.Key)), end));
        await end.Task.ConfigureAwait(false);
        foreach (var entry in group.OfType<Entry>())
        {
            entry.End();
        }
    }

    private sealed class Entry(string key) : GroupEntry(new DurableKey("account", key), 0, default)
    {
        private bool _isDone;

        public override bool IsDone => _isDone;

        public string? Obstacle { get; private set; }

        public void End() => _isDone = true;

        public override void Abandon(string why) => (Obstacle, _isDone) = (why, true);

        public override void Refuse(string why) => End();

        public override void Fail(Exception mistake) => End();
    }
}
