using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Services;

/// <summary>The queue of a key, step by step.</summary>
public sealed class ActivationTests
{
    private readonly FakeTimeProvider _clock = new();
    private readonly ReplyCollector _answers = new();
    private readonly KeyedHost _host;
    private readonly StubState _state = new();
    private readonly Waiting _handler = new();
    private readonly Activation _key;
    private ulong _id;

    public ActivationTests()
    {
        _host = new(
            TestOptions.Of().ServiceDefaults with { Name = "s", Affinity = Affinity.Preferred, MailboxLimit = 3 },
            maxPayloadBytes: 1_000,
            _clock,
            new RunningRequests(_clock, TimeSpan.FromMinutes(1)));
        _key = _host.NewActivation("a");
        _key.Handler = new StubKey(_handler, _state);
    }

    [Fact]
    public void Calls_Queued_RunOneAtATimeInOrder()
    {
        var (first, second, third) = (Call(), Call(), Call());
        Assert.Equal(Entry.Begins, _key.TryEnter(first, out var isCrowded));
        Assert.False(isCrowded);
        Assert.Equal(Entry.Waits, _key.TryEnter(second, out isCrowded));
        Assert.True(isCrowded);
        Assert.Equal(Entry.Waits, _key.TryEnter(third, out isCrowded));
        Assert.False(isCrowded);
        Assert.Equal(Entry.Full, _key.TryEnter(Call(), out _));

        Assert.Same(second, End());
        Assert.Same(third, End());
        Assert.False(_key.IsIdle);
        Assert.Null(End());
        Assert.True(_key.IsIdle);
        Assert.Equal(Entry.Begins, _key.TryEnter(Call(), out _));
    }

    [Fact]
    public void ReadersHaveNoTurnAndALimitOfTheirOwn()
    {
        _key.TryEnter(Call(), out _);
        Assert.Equal([Entry.Begins, Entry.Begins, Entry.Begins, Entry.Full], Enumerable.Range(0, 4).Select(_ => _key.TryEnterInterleaved()));

        Assert.Null(End());
        Assert.False(_key.IsIdle);
        for (var i = 0; i < 3; i++)
        {
            _key.EndReader(TimeSpan.Zero);
        }

        Assert.True(_key.IsIdle);
    }

    [Fact]
    public void WhatWaitsPastItsDeadlineLeavesFromAnywhereInTheQueue()
    {
        var (running, early, late) = (Call(seconds: 9), Call(seconds: 1), Call(seconds: 5));
        _key.TryEnter(running, out _);
        _key.TryEnter(early, out _);
        _key.TryEnter(late, out _);

        Assert.Equal([early], SweepAt(seconds: 1).Expired);
        Assert.Equal(Entry.Waits, _key.TryEnter(Call(seconds: 2), out _));
        Assert.Equal(Entry.Full, _key.TryEnter(Call(), out _));
        Assert.Single(SweepAt(seconds: 2).Expired);
        var last = Call(seconds: 9);
        _key.TryEnter(last, out _);

        Assert.Same(late, End());
        Assert.Same(last, End());
        Assert.Null(End());
    }

    [Fact]
    public void BehindACallThatIgnoresItsDeadlineNobodyMayWait()
    {
        var running = Call(seconds: 1);
        _key.TryEnter(running, out _);
        _key.TryEnter(Call(seconds: 9), out _);

        Assert.True(SweepAt(seconds: 1.25).GoesOn);
        Assert.Same(running, _key.Hung);
        Assert.Equal(Entry.Full, _key.TryEnter(Call(), out _));

        Assert.NotNull(End());
        Assert.Equal(Entry.Waits, _key.TryEnter(Call(), out _));
    }

    [Fact]
    public void OverdueCall_WaitingForTheStore_IsNotConsideredHung()
    {
        _state.AwaitsStore = true;
        _key.TryEnter(Call(seconds: 1), out _);
        var behind = Call(seconds: 9);
        _key.TryEnter(behind, out _);

        SweepAt(seconds: 5);
        Assert.Null(_key.Hung);
        Assert.Equal(Entry.Waits, _key.TryEnter(Call(seconds: 20), out _));
        Assert.Equal([behind], SweepAt(seconds: 8.9).Expired);
    }

    [Fact]
    public void ACallThatWaitsForItselfLeavesWhenItWasSeenTwice()
    {
        var running = Call();
        _key.TryEnter(running, out _);
        running.RunHere();
        var own = Call(chain: Assert.IsType<CallChain>(_handler.Chain));
        _key.TryEnter(own, out _);

        Assert.Empty(SweepAt(seconds: 0).Cyclic);
        Assert.Equal([own], SweepAt(seconds: 0).Cyclic);
    }

    [Fact]
    public void AClosedKeyEndsWithItsLastCallAndThatOnce()
    {
        var behind = Call();
        _key.TryEnter(Call(), out _);
        _key.TryEnter(behind, out _);

        Assert.False(_key.Close(DeactivationReason.Moved));
        Assert.Equal((Entry.Closed, Entry.Closed), (_key.TryEnter(Call(), out _), _key.TryEnterInterleaved()));
        Assert.Same(behind, _key.EndCall(TimeSpan.Zero, out var isOver));
        Assert.False(isOver);
        Assert.Null(_key.EndCall(TimeSpan.Zero, out isOver));
        Assert.True(isOver);
        Assert.False(_key.Close(DeactivationReason.Draining));
    }

    [Fact]
    public void CloseAndTakeWaiting_WithQueuedCalls_ReturnsThem()
    {
        var waiting = new[] { Call(), Call() };
        _key.TryEnter(Call(), out _);
        Array.ForEach(waiting, call => _key.TryEnter(call, out _));

        Assert.Equal(waiting, _key.CloseAndTakeWaiting(out var isOver));
        Assert.False(isOver);
        Assert.Null(_key.EndCall(TimeSpan.Zero, out isOver));
        Assert.True(isOver);
    }

    [Fact]
    public void AKeyThatIsUsedOrHasStateIsNoIdleOne()
    {
        _key.TryEnter(Call(), out _);
        Assert.False(_key.TryClose());
        End();
        _key.TryEnterInterleaved();
        Assert.False(_key.TryClose());
        _key.EndReader(TimeSpan.Zero);
        _state.IsEmpty = false;
        Assert.False(_key.TryClose());
        _state.IsEmpty = true;
        Assert.True(_key.TryClose());
        Assert.False(_key.TryClose());
    }

    [Fact]
    public void TryClose_StateMayBeForgotten_ClosesAKeyWithState()
    {
        _state.IsEmpty = false;

        Assert.True(_key.TryClose(forgets: true));
    }

    [Fact]
    public void CancellingRunsNoCallbackOnTheThreadThatCancels()
    {
        var queued = new List<IThreadPoolWorkItem>();
        WorkPool.Redirect(queued.Add);
        try
        {
            var ran = false;
            using var _ = _key.Work.Register(() => ran = true);
            _key.Cancel();

            Assert.False(ran);
            Assert.Single(queued).Execute();
            Assert.True(ran);
        }
        finally
        {
            WorkPool.Redirect(null);
        }
    }

    [Fact]
    public void WhatBeginsAfterwardsIsCancelledFromTheStart()
    {
        _key.Cancel();

        Assert.True(_key.Work.IsCancellationRequested);
    }

    private KeyedCall? End() => _key.EndCall(TimeSpan.Zero, out _);

    private (List<KeyedCall> Expired, List<KeyedCall> Cyclic, bool GoesOn) SweepAt(double seconds)
    {
        var (expired, cyclic) = (new List<KeyedCall>(), new List<KeyedCall>());
        var goesOn = _key.Sweep(_clock.Monotonic() + TimeSpan.FromSeconds(seconds), expired, cyclic, excess: []);
        return (expired, cyclic, goesOn);
    }

    private KeyedCall Call(double seconds = 60, CallChain? chain = null) => new(
        new IncomingRequest(++_id, _answers, "s", "a", default, _clock.Monotonic() + TimeSpan.FromSeconds(seconds)) { Metadata = RequestMetadata.Create(chain) }, _host, _key);

    /// <summary>Its requests never end.</summary>
    private sealed class Waiting : IKeyHandler
    {
        public CallChain? Chain { get; private set; }

        public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
        {
            Chain = RunningCall.CurrentChain;
            return new(new TaskCompletionSource<Reply>().Task);
        }
    }
}
