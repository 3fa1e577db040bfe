using Akka.Actor;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Tests.Support;

namespace Mesh.Tests.Services;

public sealed class KeyedServiceTests : KeyedActorTest
{
    private readonly List<string> _made = [];
    private readonly TaskCompletionSource _waits = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ulong _id;

    [Fact]
    public async Task EachKeyHasOneActorThatKeepsItsState()
    {
        var host = Start();
        foreach (var key in new[] { "a", "b", "a", "..", ".", "$x", "ä/ö %2F", "a" })
        {
            Assert.Equal(Outcome.Replied, (await Ask(host, key, "count")).Outcome);
        }

        Assert.Equal(4, (await Ask(host, "a", "count")).Payload.Span[0]);
        Assert.Equal(6, _made.Count);
    }

    [Fact]
    public async Task AnActorThatThrowsStartsAnewAndAnswersTheNext()
    {
        var host = Start();
        await Ask(host, "a", "count");
        foreach (var how in new[] { "throw", "throw later" })
        {
            var answer = await Ask(host, "a", how);
            Assert.Equal((Outcome.HandlerFailed, Reason.HandlerThrew), (answer.Outcome, answer.Reason));
            Assert.Equal(1, (await Ask(host, "a", "count")).Payload.Span[0]);
        }
    }

    [Theory]
    [InlineData("refuse")]
    [InlineData("refuse later")]
    public async Task ARefusalIsAReplyAndLeavesTheActorAsItIs(string how)
    {
        var host = Start();
        await Ask(host, "a", "count");

        var answer = await Ask(host, "a", how);

        Assert.Equal((Outcome.Refused, Reason.Unprocessable, "too-many: No."), (answer.Outcome, answer.Reason, answer.Detail));
        Assert.Equal(2, (await Ask(host, "a", "count")).Payload.Span[0]);
        Assert.Single(_made);
    }

    [Fact]
    public async Task AnIdleActorIsStoppedAndTheNextRequestMakesANewOne()
    {
        var host = Start(passivateAfter: TimeSpan.FromMilliseconds(40));
        await Ask(host, "a", "count");
        await IdleAsync(host);

        Clock.Advance(TimeSpan.FromSeconds(1));
        await Eventually.Async(() => host.Activations.IsEmpty, () => "still active", TimeSpan.FromSeconds(20));

        Assert.Equal(1, (await Ask(host, "a", "count")).Payload.Span[0]);
    }

    [Fact]
    public async Task WhenAllPlacesAreTakenOnlyKeysThatHaveOneAreServed()
    {
        var host = NewHost(passivateAfter: TimeSpan.FromMilliseconds(40), keyLimit: 2);
        Start(host);
        await Ask(host, "a", "count");
        await Ask(host, "b", "count");
        var state = new StubState { IsEmpty = false };
        foreach (var (_, activation) in host.Activations)
        {
            activation.Handler = new StubKey(activation.Handler, state);
        }

        var answer = await Ask(host, "c", "count");
        Assert.Equal((Outcome.Rejected, Reason.Overloaded), (answer.Outcome, answer.Reason));
        Mentions.All(answer.Detail, "2 keys", "'s'", "mesh.services.s.key-limit");
        Assert.Equal(2, (await Ask(host, "a", "count")).Payload.Span[0]);
        Assert.Equal((2, 0), (host.Keys, host.Pending));

        state.IsEmpty = true;
        await IdleAsync(host);
        Clock.Advance(TimeSpan.FromSeconds(1));
        await Eventually.Async(() => host.Activations.IsEmpty, () => "still active", TimeSpan.FromSeconds(20));
        Assert.Equal(Outcome.Replied, (await Ask(host, "c", "count")).Outcome);
    }

    [Fact]
    public async Task AKeyThatIsIdleForLongMakesRoomForAnotherOnceASecond()
    {
        var host = NewHost(keyLimit: 3);
        Start(host);
        foreach (var key in new[] { "content", "old", "young" })
        {
            await Ask(host, key, "count");
            await IdleAsync(host);
            Clock.Advance(TimeSpan.FromSeconds(1));
        }

        host.Activations["content"].Handler = new StubKey(host.Activations["content"].Handler, new StubState { IsEmpty = false });

        Assert.Equal(Outcome.Replied, (await Ask(host, "next", "count")).Outcome);
        Assert.Equal(["content", "next", "young"], host.Activations.Keys.Order(StringComparer.Ordinal));
        Assert.Equal(Reason.Overloaded, (await Ask(host, "one more", "count")).Reason);

        await IdleAsync(host);
        Clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(Outcome.Replied, (await Ask(host, "one more", "count")).Outcome);
        Assert.Equal(["content", "next", "one more"], host.Activations.Keys.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task NothingIsLostWhileActorsAreStoppedAllTheTime()
    {
        var host = Start(passivateAfter: TimeSpan.FromMilliseconds(10));
        var requests = 0;
        await Task.WhenAll(Enumerable.Range(0, 4).Select(caller => Task.Run(async () =>
        {
            var random = new Random(caller);
            while (_made.Count < 300 || Volatile.Read(ref requests) < 3_000)
            {
                Clock.Advance(TimeSpan.FromMilliseconds(5));
                Interlocked.Increment(ref requests);
                var answer = await Ask(host, $"key-{random.Next(20)}", "count", seconds: 900);
                Assert.Equal(Outcome.Replied, answer.Outcome);
            }
        })));

        Assert.Equal(0, Answers.AnsweredTwice);
    }

    [Fact]
    public async Task WhatWaitsBehindAnActorThatStopsItselfGoesToTheNextOne()
    {
        var host = Start();
        var gate = await BlockAsync(host, "a");
        var ids = Enumerable.Range(0, 20).Select(i => Send(host, "a", i == 5 ? "stop" : "count")).ToArray();
        Clock.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(Outcome.Replied, (await Answers.AnswerTo(gate)).Outcome);
        foreach (var id in ids)
        {
            Assert.Equal(Outcome.Replied, (await Answers.AnswerTo(id)).Outcome);
        }

        Assert.Equal(2, _made.Count);
        Assert.Equal(0, Answers.AnsweredTwice);
    }

    [Fact]
    public async Task AnActorThatStopsItselfWhileItWaitsLeavesThatRequestUnknown()
    {
        var host = Start();

        Assert.Equal(Outcome.Unknown, (await Ask(host, "a", "stop and wait")).Outcome);
        Assert.Equal(Outcome.Replied, (await Ask(host, "a", "count")).Outcome);
    }

    [Fact]
    public async Task AnActorThatCannotBeMadeIsTriedTwiceAndNoMore()
    {
        var host = Start();
        var answer = await Ask(host, "unmakeable", "count");

        Assert.Equal((Outcome.HandlerFailed, Reason.HandlerThrew), (answer.Outcome, answer.Reason));
        Mentions.All(answer.Detail, "actor", "constructor threw InvalidOperationException.");
        Assert.Equal(2, _made.Count);
    }

    [Fact]
    public async Task AFullMailboxRejectsItsKeyAlone()
    {
        var host = Start(mailboxLimit: 3);
        ulong[] running = [await BlockAsync(host, "a"), .. Enumerable.Range(0, 3).Select(_ => Send(host, "a", "wait for the clock"))];
        Assert.Equal(Reason.Overloaded, (await Answers.AnswerTo(running[3])).Reason);
        Assert.Equal(Outcome.Replied, (await Ask(host, "b", "count")).Outcome);

        await FreeAsync(running[..3]);
        Assert.Equal(Outcome.Replied, (await Ask(host, "a", "count")).Outcome);
    }

    [Fact]
    public async Task AFullServiceRejectsWhateverTheKey()
    {
        var host = Start(queueLimit: 2);
        var running = new[] { Send(host, "a", "wait for the clock"), Send(host, "b", "wait for the clock") };
        Assert.Equal(Reason.Overloaded, (await Ask(host, "c", "count")).Reason);

        await FreeAsync(running);
        Assert.Equal(Outcome.Replied, (await Ask(host, "c", "count")).Outcome);
    }

    [Fact]
    public async Task WhatExpiresBehindASlowRequestDoesNotRun()
    {
        var host = Start();
        await BlockAsync(host, "a");
        var expiring = Send(host, "a", "count", seconds: 1);
        Clock.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(Reason.Expired, (await Answers.AnswerTo(expiring)).Reason);
    }

    [Fact]
    public async Task WithoutItsActorsTheServiceSendsRequestsElsewhere()
    {
        var host = NewHost();
        Assert.Equal(Reason.Draining, (await Ask(host, "a", "count")).Reason);

        var owner = Start(host);
        await Ask(host, "a", "count");
        Watch(owner);
        Sys.Stop(owner);
        ExpectTerminated(owner);
        Assert.Equal(Reason.Draining, (await Ask(host, "a", "count")).Reason);
    }

    [Fact]
    public async Task AKeyIsWanted()
    {
        var id = ++_id;
        Start().Accept(new IncomingRequest(id, Answers, "s", null, default, TimeSpan.MaxValue));

        Assert.Equal(Reason.KeyRequired, (await Answers.AnswerTo(id)).Reason);
    }

    private static Task IdleAsync(KeyedHost host) =>
        Eventually.Async(() => host.Active == 0, () => "a request still runs", TimeSpan.FromSeconds(20));

    /// <summary>Completes when the key's handler waits for the next second: until then, later requests could overtake this one.</summary>
    private async Task<ulong> BlockAsync(KeyedHost host, string key)
    {
        var id = Send(host, key, "wait for the clock");
        await _waits.Task.WaitAsync(TimeSpan.FromSeconds(20));
        return id;
    }

    private async Task FreeAsync(ulong[] running)
    {
        foreach (var id in running)
        {
            while (!Answers.IsAnswered(id))
            {
                Clock.Advance(TimeSpan.FromSeconds(1));
                await Task.Yield();
            }
        }
    }

    private Task<Mesh.Contracts.AttemptReply> Ask(KeyedHost host, string key, string what, int seconds = 9) =>
        Answers.AnswerTo(Send(host, key, what, seconds));

    private ulong Send(KeyedHost host, string key, string what, int seconds = 900)
    {
        var request = NewRequest(key, what, seconds);
        host.Accept(request);
        return request.Id;
    }

    private IncomingRequest NewRequest(string key, string what, int seconds = 900) => new(
        Interlocked.Increment(ref _id),
        Answers,
        "s",
        key,
        System.Text.Encoding.UTF8.GetBytes(what),
        Clock.Monotonic() + TimeSpan.FromSeconds(seconds));

    private KeyedHost NewHost(int queueLimit = 5_000, int mailboxLimit = 1_000, TimeSpan? passivateAfter = null, int? keyLimit = null) => new(
        DefinitionOf("s") with
        {
            QueueLimit = queueLimit,
            MailboxLimit = mailboxLimit,
            KeyLimit = keyLimit,
            PassivateAfter = passivateAfter ?? TimeSpan.FromHours(1),
        },
        maxPayloadBytes: 1_000,
        Clock,
        Running);

    private KeyedHost Start(int queueLimit = 5_000, int mailboxLimit = 1_000, TimeSpan? passivateAfter = null)
    {
        var host = NewHost(queueLimit, mailboxLimit, passivateAfter);
        Start(host);
        return host;
    }

    private IActorRef Start(KeyedHost host) => Start(host, Props.Create(() => new ObedientActor(Clock, Made, _waits)));

    private void Made(string key)
    {
        lock (_made)
        {
            _made.Add(key);
        }
    }
}
