using System.Collections.Concurrent;
using System.Text;
using Akka.Actor;
using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Tests.Support;

namespace Mesh.Tests.Services;

/// <summary>Cancelling a request of a keyed actor affects no other request: the actor and its state stay.</summary>
public sealed class KeyedCancellationTests : KeyedActorTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly KeyedHost _host;
    private readonly ServiceHosts _hosts;
    private readonly Gate _gate = new();
    private ulong _id;

    public KeyedCancellationTests()
    {
        _host = new KeyedHost(DefinitionOf("s"), maxPayloadBytes: 1_000, Clock, Running);
        _hosts = new ServiceHosts([_host], Running, new Deduplicator(Clock, new DedupOptions(TimeSpan.FromMinutes(1), 1 << 20), Running));
        Start(_host, Props.Create(() => new Counter(_gate)));
    }

    [Fact]
    public async Task Deadline_OfALaterCall_CancelsOnlyItsOwnToken()
    {
        for (byte count = 1; count <= 20; count++)
        {
            await CountAsync(count);
        }

        var id = await BeginAsync("wait", seconds: 1);
        Clock.Advance(TimeSpan.FromSeconds(1));
        _hosts.Sweep(Clock.Monotonic());

        await Answers.AnswerTo(id);
        Assert.Equal(21, _gate.Tokens.Distinct().Count());
        Assert.Equal(_gate.Tokens.Last(), Assert.Single(_gate.Tokens, token => token.IsCancellationRequested));
    }

    [Theory]
    [InlineData("wait", Reason.DeadlineExceeded)]
    [InlineData("wait, and wrap it", Reason.DeadlineExceeded)]
    [InlineData("wait, and throw another", Reason.HandlerThrew)]
    public async Task ADeadlineThatPassesLeavesTheStateAlone(string how, Reason told)
    {
        await CountAsync(1);
        var id = await BeginAsync(how, seconds: 1);
        Clock.Advance(TimeSpan.FromSeconds(1));
        _hosts.Sweep(Clock.Monotonic());

        Assert.Equal(told, (await Answers.AnswerTo(id)).Reason);
        await CountAsync(2);
    }

    [Theory]
    [InlineData("wait")]
    [InlineData("wait, and wrap it")]
    [InlineData("wait, and throw another")]
    public async Task Cancel_ByTheCaller_KeepsTheState(string how)
    {
        await CountAsync(1);
        var id = await BeginAsync(how);
        _hosts.Cancel(Answers, id);

        await Answers.AnswerTo(id);
        await CountAsync(2);
    }

    [Fact]
    public async Task Cancel_BeforeTheHandlersFirstAwait_KeepsTheState()
    {
        await CountAsync(1);
        _gate.OnBegin = () => _hosts.Cancel(Answers, _id);

        Assert.Equal(Reason.Cancelled, (await Answers.AnswerTo(await BeginAsync("wait"))).Reason);
        await CountAsync(2);
    }

    [Fact]
    public async Task Cancel_ByAllCallersThatShareAnId_KeepsTheState()
    {
        await CountAsync(1);
        var first = await BeginAsync("wait", requestId: "an id");
        var second = Send("wait", requestId: "an id");
        _hosts.Cancel(Answers, first);
        Assert.Equal(1, Running.Count);
        Assert.False(Answers.IsAnswered(second));
        _hosts.Cancel(Answers, second);

        Assert.Equal(Reason.Cancelled, (await Answers.AnswerTo(second)).Reason);
        await CountAsync(2);
    }

    [Fact]
    public async Task Handler_ThrowsWithoutACancellation_LosesItsState()
    {
        await CountAsync(1);
        var id = await BeginAsync("wait, and throw another");
        _gate.Fail();

        Assert.Equal(Reason.HandlerThrew, (await Answers.AnswerTo(id)).Reason);
        await CountAsync(1);
    }

    [Fact]
    public async Task AnActivationThatIsCutShortLeavesItsRequestToAnotherNodeWhateverItThrows()
    {
        _gate.ActivationWaits = true;
        var id = await BeginAsync("count");
        var drained = _host.DrainAsync(CancellationToken.None);

        Assert.Equal(Reason.Draining, (await Answers.AnswerTo(id)).Reason);
        await drained.WaitAsync(Patience);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task ARetryRunsAfterAnActivationThatItsFirstCallerDidNotWaitFor(bool isExpired)
    {
        var first = await ActivateAsync();
        if (isExpired)
        {
            Clock.Advance(TimeSpan.FromSeconds(9));
            _hosts.Sweep(Clock.Monotonic());
        }
        else
        {
            _hosts.Cancel(Answers, first);
        }

        var retry = Send("count", requestId: "an id");
        _gate.Open();

        var answer = await Answers.AnswerTo(retry);
        Assert.Equal((Outcome.Replied, Reason.None), (answer.Outcome, answer.Reason));
        await CountAsync(2);
    }

    [Theory]
    [InlineData("an id")]
    [InlineData(null)]
    public async Task WithoutARetryNothingRunsAfterSuchAnActivation(string? requestId)
    {
        var first = await ActivateAsync(requestId);
        _hosts.Cancel(Answers, first);
        _gate.Open();

        Assert.Equal(Reason.Cancelled, (await Answers.AnswerTo(first)).Reason);
        await CountAsync(1);
    }

    /// <summary>Completes when a request waits for <c>OnActivate</c>, and can be cancelled.</summary>
    private async Task<ulong> ActivateAsync(string? requestId = "an id")
    {
        _gate.ActivationWaits = true;
        var id = await BeginAsync("count", requestId: requestId);
        await Eventually.Async(() => _gate.HasTakenCall && Running.Count == 1, () => "it does not wait", Patience);
        return id;
    }

    private async Task CountAsync(byte count) =>
        Assert.Equal(count, (await Answers.AnswerTo(Send("count"))).Payload.Span[0]);

    /// <summary>Completes when the actor runs the request, and it can be cancelled.</summary>
    private async Task<ulong> BeginAsync(string what, int seconds = 9, string? requestId = null)
    {
        var began = _gate.Began;
        var id = Send(what, seconds, requestId);
        await Eventually.Async(
            () => _gate.Began > began && (Running.Count == 1 || _gate.ActivationWaits || Answers.IsAnswered(id)),
            () => "it did not begin",
            Patience);
        return id;
    }

    private ulong Send(string what, int seconds = 9, string? requestId = null)
    {
        var id = ++_id;
        _hosts.Accept(new IncomingRequest(
            id, Answers, "s", "key", Encoding.UTF8.GetBytes(what), Clock.Monotonic() + TimeSpan.FromSeconds(seconds))
        { RequestId = requestId });
        return id;
    }

    /// <summary>Something that the actor waits for.</summary>
    private sealed class Gate
    {
        private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private int _began;

        public int Began => Volatile.Read(ref _began);

        public ConcurrentQueue<CancellationToken> Tokens { get; } = new();

        public bool ActivationWaits { get; set; }

        /// <summary>Whether the actor has ended a turn for a call: if the gate opens before, its activation is a synchronous one.</summary>
        public bool HasTakenCall { get; set; }

        public Action? OnBegin { get; set; }

        public void Open() => _opened.SetResult();

        public void Fail() => _opened.SetException(new TimeoutException("as asked"));

        public Task WaitAsync(CancellationToken cancellation)
        {
            OnBegin?.Invoke();
            Interlocked.Increment(ref _began);
            return _opened.Task.WaitAsync(cancellation);
        }
    }

    private sealed class Counter(Gate gate) : KeyedActor
    {
        private byte _count;

        protected override bool AroundReceive(Receive receive, object message)
        {
            var isHandled = base.AroundReceive(receive, message);
            gate.HasTakenCall |= message is ActorCall;
            return isHandled;
        }

        protected override async ValueTask OnActivate(ActivationContext context, CancellationToken cancellationToken)
        {
            if (gate.ActivationWaits)
            {
                await WaitAsync("and throw another", cancellationToken);
            }
        }

        protected override async ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
        {
            gate.Tokens.Enqueue(cancellationToken);
            var what = Encoding.UTF8.GetString(request.Payload.Span);
            if (what != "count")
            {
                await WaitAsync(what, cancellationToken);
            }

            return Reply.With(new[] { ++_count });
        }

        /// <summary>Database clients throw their own exceptions when they are cancelled, and others wrap the usual one.</summary>
        private async Task WaitAsync(string how, CancellationToken cancellation)
        {
            try
            {
                await gate.WaitAsync(cancellation);
            }
            catch (Exception fault) when (how.EndsWith("wrap it", StringComparison.Ordinal))
            {
                throw new IOException("The connection is gone.", fault);
            }
            catch (Exception) when (how.EndsWith("throw another", StringComparison.Ordinal))
            {
                throw new InvalidOperationException("Operation cancelled by user.");
            }
        }
    }
}
