using System.Text;
using Akka.Actor;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Tests.Support;
using Microsoft.Extensions.Logging.Abstractions;

namespace Mesh.Tests.Services;

/// <summary>
/// Calls of keyed actors that wait for each other. A request lists the services and keys to call, each from the one before and
/// awaited there, unless it says <c>leave</c>.
/// </summary>
public sealed class CallCycleTests : KeyedActorTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly Dictionary<string, ServiceHost> _hosts = [];
    private readonly TaskCompletionSource _waits = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ulong _id;

    public CallCycleTests()
    {
        foreach (var service in new[] { "cart", "stock" })
        {
            var host = new KeyedHost(DefinitionOf(service), maxPayloadBytes: 1_000, Clock, Running);
            Start(host, Props.Create(() => new Key(this)));
            _hosts[service] = host;
        }

        _hosts["prices"] = new HandlerHost(
            DefinitionOf("prices"), new Handler(this), maxPayloadBytes: 1_000, Clock, NullLogger.Instance, Running);
    }

    [Theory]
    [InlineData("cart/a cart/a", "cart/a → cart/a")]
    [InlineData("cart/a stock/b cart/a", "cart/a → stock/b → cart/a")]
    [InlineData("stock/x cart/a prices/p cart/a", "cart/a → cart/a")]
    [InlineData("cart/a cart/b cart/c cart/d cart/e cart/a", "cart/a → cart/b → … → cart/e → cart/a")]
    public async Task ACallThatWaitsForItselfIsRefusedBeforeAnyTimeHasPassed(string calls, string told)
    {
        var answer = await AnswerTo(Send(calls));

        Assert.Equal(Outcome.Replied, answer.Outcome);
        Assert.EndsWith($"Call chain: {told}.", Text(answer), StringComparison.Ordinal);
        Assert.StartsWith($"{Reason.CallCycle}: ", Text(answer), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("cart/a stock/a cart/b")]
    [InlineData("prices/a prices/a prices/a")]
    [InlineData("cart/a prices/a stock/a prices/a")]
    public async Task CallsThatMeetNoActorTwiceAreAnswered(string calls) =>
        Assert.Equal("end", Text(await AnswerTo(Send(calls))));

    [Fact]
    public async Task ACallThatItsActorDoesNotWaitForRunsAfterwards()
    {
        Assert.Equal("left", Text(await Answers.AnswerTo(Send("cart/a leave cart/a"))));
        Assert.Equal("end", Text(await AnswerTo(_id)));
    }

    [Fact]
    public async Task ACallOfAnotherOriginWaitsForItsTurn()
    {
        var first = Send("cart/a wait");
        await _waits.Task.WaitAsync(Patience);
        var second = Send("stock/b cart/a");
        await Eventually.Async(() => _hosts["cart"].Pending == 2, () => "the second does not wait", Patience);
        for (var i = 0; i < 4; i++)
        {
            _hosts["cart"].Sweep(Clock.Monotonic());
        }

        Assert.False(Answers.IsAnswered(second));
        Clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal("end", Text(await AnswerTo(first)));
        Assert.Equal("end", Text(await AnswerTo(second)));
    }

    private static string Text(AttemptReply answer) => Encoding.UTF8.GetString(answer.Payload.Span);

    /// <summary>Looks for waiting requests until this one is answered, at one moment.</summary>
    private async Task<AttemptReply> AnswerTo(ulong id)
    {
        var answer = Answers.AnswerTo(id);
        while (!answer.IsCompleted)
        {
            foreach (var host in _hosts.Values)
            {
                host.Sweep(Clock.Monotonic());
            }

            await Task.Delay(1);
        }

        return await answer;
    }

    private ulong Send(string calls)
    {
        var (first, rest) = calls.Split(' ', 2) is [var one, var others] ? (one, others) : (calls, string.Empty);
        var (service, key) = first.Split('/') is [var name, var of] ? (name, of) : throw new ArgumentException(first);
        var id = Interlocked.Increment(ref _id);
        _hosts[service].Accept(
            new IncomingRequest(id, Answers, service, key, Encoding.UTF8.GetBytes(rest), Clock.Monotonic() + TimeSpan.FromSeconds(5))
            {
                Metadata = RequestMetadata.Create(RunningCall.CurrentChain),
            });
        return id;
    }

    private async ValueTask<Reply> HandleAsync(Request request)
    {
        var calls = Encoding.UTF8.GetString(request.Payload.Span);
        if (calls.StartsWith("leave ", StringComparison.Ordinal))
        {
            Send(calls["leave ".Length..]);
            return Reply.With("left"u8.ToArray());
        }

        if (calls == "wait")
        {
            var delay = Task.Delay(TimeSpan.FromSeconds(1), Clock);
            _waits.SetResult();
            await delay;
        }
        else if (calls.Length > 0)
        {
            await Task.Yield(); // what the handler sends later belongs to its call, too
            var answer = await Answers.AnswerTo(Send(calls));
            return Reply.With(
                answer.Outcome == Outcome.Replied ? answer.Payload : Encoding.UTF8.GetBytes($"{answer.Reason}: {answer.Detail}"));
        }

        return Reply.With("end"u8.ToArray());
    }

    private sealed class Key(CallCycleTests test) : KeyedActor
    {
        protected override ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) => test.HandleAsync(request);
    }

    private sealed class Handler(CallCycleTests test) : IServiceHandler
    {
        public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) => test.HandleAsync(request);
    }
}
