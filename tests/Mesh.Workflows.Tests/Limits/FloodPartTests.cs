using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Storage.Memory;
using Mesh.Telemetry;
using Mesh.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Workflows.Tests;

/// <summary>The queues that starts pass before they reach a limit. All work runs on the test's thread.</summary>
public sealed class FloodPartTests
{
    private static readonly TimeSpan TimeLeft = TimeSpan.FromSeconds(5);

    private readonly FakeTimeProvider _clock = new();
    private readonly List<string> _notified = [];
    private readonly Queue<TaskCompletionSource> _inFlight = new();

    [Fact]
    public void Lane_SmallSendAfterAFlood_TakesTurnsWithTheFlood() => RunInline(() =>
    {
        var lane = new NoticeLane(NotifyAsync, () => 2);
        Assert.Null(lane.Add(CreateKeys("big", 100)));
        var firstTurn = lane.Add(CreateKeys("quiet", 2))!;
        Assert.Equal(["big0", "big1"], _notified);
        Assert.False(firstTurn.IsCompleted);

        Reply(4);

        Assert.Equal(["big0", "big1", "quiet0", "big2", "quiet1", "big3"], _notified);
        Assert.True(firstTurn.IsCompleted);
        Assert.Equal(2, _inFlight.Count);
    });

    [Fact]
    public void Lane_FloodOfManySends_StaysBoundedAndKeepsASmallSend() => RunInline(() =>
    {
        var lane = new NoticeLane(NotifyAsync, () => 1);
        for (var send = 0; send < 100; send++)
        {
            _ = lane.Add(CreateKeys($"big{send}/", 1_000));
            Reply(2);
            Assert.InRange(lane.Waiting, 1, NoticeLane.MaxKeys);
        }

        _ = lane.Add(CreateKeys("quiet", 3));
        Reply(2);
        Assert.Contains("quiet0", _notified);

        Reply(2 * 101);
        Assert.Contains("quiet2", _notified);
    });

    [Fact]
    public void Lane_MoreSingleSendsThanFit_LeavesTheRestToTheSweep() => RunInline(() =>
    {
        var lane = new NoticeLane(NotifyAsync, () => 1);

        foreach (var key in CreateKeys("big", NoticeLane.MaxKeys + 10))
        {
            _ = lane.Add([key]);
        }

        Assert.Equal(NoticeLane.MaxKeys, lane.Waiting);
    });

    [Fact]
    public void Lane_KeyThatAFloodHasDropped_CanBeNotifiedAgain() => RunInline(() =>
    {
        var lane = new NoticeLane(NotifyAsync, () => 1);
        var keys = CreateKeys("big", NoticeLane.MaxKeys + 1);
        _ = lane.Add(keys);

        _ = lane.Add([keys[^1]]);
        Reply(2);

        Assert.Contains(keys[^1].Key, _notified);
    });

    [Fact]
    public async Task Gate_OnePartitionHasManyCalls_PartitionsTakeTurns()
    {
        var gate = CreateGate();
        var free = await gate.EnterAsync("big", TimeLeft);
        var waiting = "big big big quiet quiet".Split(' ').Select(name => (Name: name, Entry: gate.EnterAsync(name, TimeLeft).AsTask())).ToList();

        var order = new List<string>();
        while (waiting.Count > 0)
        {
            free();
            free(); // a second call frees nothing
            Assert.Equal(waiting.Count - 1, gate.Waiting);
            var entered = await Task.WhenAny(waiting.Select(call => call.Entry));
            order.Add(waiting.Single(call => call.Entry == entered).Name);
            waiting.RemoveAll(call => call.Entry == entered);
            free = await entered;
        }

        Assert.Equal("big quiet big quiet big", string.Join(' ', order));
    }

    [Fact]
    public async Task Gate_CommitNeverReports_FreesItsPlace()
    {
        var gate = CreateGate();
        await gate.EnterAsync("a", TimeLeft);
        var second = gate.EnterAsync("a", TimeLeft).AsTask();

        _clock.Advance(StartGate.MaxHold);

        Assert.Equal(0, gate.Waiting);
        (await second)();
        Assert.True(gate.EnterAsync("a", TimeLeft).AsTask().IsCompleted);
    }

    [Fact]
    public async Task Gate_HalfOfTheDeadlineHasPassed_CallContinuesWithoutAPlace()
    {
        var gate = CreateGate();
        await gate.EnterAsync("a", TimeLeft);
        var hurried = gate.EnterAsync("a", StartGate.MaxHold).AsTask();
        var patient = gate.EnterAsync("a", TimeLeft).AsTask();

        _clock.Advance(StartGate.MaxHold / 2);
        (await hurried)();

        Assert.Equal((1, false), (gate.Waiting, patient.IsCompleted));
    }

    [Fact]
    public void Pacing_LimitIsBehind_HoldsStartsUntilItHasCaughtUp() => RunInline(() =>
    {
        var (isBehind, checks) = (true, 0);
        var calls = new BackgroundCalls((_, _, _) => throw new NotSupportedException(), work => work.Execute());
        var pacing = new StartPacing("job", places: 8, _clock, ThrottledLog.None, calls, _ =>
        {
            checks++;
            return Task.FromResult(isBehind);
        });
        async Task CommitAsync(string limit, int asks) => (await pacing.EnterAsync(new(limit, "big", "id"), asks, TimeLeft))();

        Assert.True(CommitAsync("mail", StartPacing.AsksPerCheck - 1).IsCompleted);
        Assert.Equal(0, checks);
        Assert.True(CommitAsync("mail", 1).IsCompleted);
        var held = CommitAsync("mail", 1);
        Assert.True(CommitAsync("other", 1).IsCompleted);

        _clock.Advance(StartPacing.CheckInterval);
        Assert.Equal((false, 1, 2), (held.IsCompleted, pacing.Waiting, checks));

        isBehind = false;
        _clock.Advance(StartPacing.CheckInterval);
        Assert.Equal((true, 0, 3), (held.IsCompleted, pacing.Waiting, checks));
    });

    [Fact]
    public void Pacing_LimitOfALaterStepIsBehind_HoldsAllStartsUntilItHasCaughtUp() => RunInline(() =>
    {
        var isBehind = true;
        var calls = new BackgroundCalls((_, _, _) => throw new NotSupportedException(), work => work.Execute());
        var pacing = new StartPacing("job", places: 8, _clock, ThrottledLog.None, calls, _ => Task.FromResult(isBehind));
        for (var ask = 0; ask < StartPacing.AsksPerCheck; ask++)
        {
            Assert.False(pacing.HoldsAllStarts);
            pacing.OnUnpacedAsk("mail");
        }

        var held = pacing.WaitForLimitsAsync(TimeLeft).AsTask();
        _clock.Advance(StartPacing.CheckInterval);
        Assert.Equal((true, false, 1), (pacing.HoldsAllStarts, held.IsCompleted, pacing.Waiting));

        isBehind = false;
        _clock.Advance(StartPacing.CheckInterval);
        Assert.Equal((false, true, 0), (pacing.HoldsAllStarts, held.IsCompleted, pacing.Waiting));
    });

    [Fact]
    public async Task MailboxLimits_MailboxOfALimitIsFull_RefuseNothing()
    {
        var database = new BreakableDatabase(new MemoryDatabase()) { WaitingMail = MailboxLimits.ForMail };
        await using var store = await StateStore.OpenAsync(database, new StoreOptions { Clock = _clock }, default);
        var limits = new MailboxLimits(_clock);

        Assert.NotNull(await ValidateAsync("other"));
        Assert.Null(await ValidateAsync(LimitCalls.Service));

        // Mesh counts the mailbox of one message in 64.
        ValueTask<string?> ValidateAsync(string service) =>
            limits.ValidateAsync(store, Enumerable.Repeat(new DurableKey(service, "mail"), 200), MailboxLimits.ForCalls, default);
    }

    /// <summary>A thread without a synchronization context continues each notification at once.</summary>
    private static void RunInline(Action test)
    {
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        WorkPool.Redirect(work => work.Execute());
        try
        {
            test();
        }
        finally
        {
            WorkPool.Redirect(null);
            SynchronizationContext.SetSynchronizationContext(context);
        }
    }

    private static DurableKey[] CreateKeys(string prefix, int count) =>
        [.. Enumerable.Range(0, count).Select(number => new DurableKey("job", $"{prefix}{number}"))];

    private StartGate CreateGate() => new("job", places: 1, _clock, ThrottledLog.None, work => work.Execute());

    private Task NotifyAsync(DurableKey key)
    {
        var reply = new TaskCompletionSource();
        _notified.Add(key.Key);
        _inFlight.Enqueue(reply);
        return reply.Task;
    }

    private void Reply(int count)
    {
        for (; count > 0; count--)
        {
            _inFlight.Dequeue().SetResult();
        }
    }
}
