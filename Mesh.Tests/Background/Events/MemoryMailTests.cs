using System.Text;
using System.Threading.Channels;
using Mesh.Background;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Telemetry;
using Mesh.Tests.Support;
using Mesh.TypedServices;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Background;

public sealed class MemoryMailTests
{
    private static readonly DurableKey Anna = new("reader", "anna");
    private static readonly TopicKey News = new("news", "a~/b");

    private readonly FakeTimeProvider _clock = new();
    private readonly Channel<Sent> _sent = Channel.CreateUnbounded<Sent>();
    private readonly MemoryMail _mail;

    public MemoryMailTests() => _mail = new(Send, Patience, new NodeContext("node1", _clock, NullLogger.Instance), CancellationToken.None);

    [Fact]
    public async Task FlushAsync_EventsWait_CompletesAfterTheLastDelivery()
    {
        _mail.Add([new(Anna, "one", []), new(Anna, "two", [])]);

        var flushed = _mail.FlushAsync();
        await AnswerAsync("one", Outcome.Replied, Reason.None);

        Assert.False(flushed.IsCompleted);
        await AnswerAsync("two", Outcome.Replied, Reason.None);
        await flushed.WaitAsync(Patience);
    }

    [Fact]
    public async Task WhatMayHaveRunIsSentAgainWithItsIdAndWhatHasFailedWithAnother()
    {
        _mail.Add([new(Anna, "one", []), new(Anna, "two", [])]);

        var ids = new[]
        {
            await AnswerAsync("one", Outcome.Unknown, Reason.ConnectionLost),
            await AnswerAsync("one", Outcome.Rejected, Reason.Overloaded),
            await AnswerAsync("one", Outcome.HandlerFailed, Reason.HandlerThrew),
            await AnswerAsync("one", Outcome.Replied, Reason.None),
            await AnswerAsync("two", Outcome.Replied, Reason.None),
        };

        Assert.Equal([0, 0, 0, 3, 4], ids.Select(id => Array.IndexOf(ids, id)));
    }

    [Fact]
    public async Task AfterTenFailuresTheNextOneComes()
    {
        _mail.Add([new(Anna, "one", []), new(Anna, "two", [])]);
        for (var tries = 0; tries < MailRetries.Default.MaxAttempts; tries++)
        {
            await AnswerAsync("one", Outcome.Refused, Reason.Unprocessable);
        }

        await AnswerAsync("two", Outcome.Replied, Reason.None);
        await Eventually.Async(() => _mail.IsEmpty, () => "something waits", Patience);
    }

    [Fact]
    public void AKeyIsHeldUpOnlyByWhatWaitsForLaterStages()
    {
        var (topic, page, subscriber) = (StageOf(News), StageOf(News.Next(1)), MemoryMail.GetStage(Anna));
        var much = new byte[MemoryMail.MaxBytes];

        _mail.Add([new(News.Next(1).ToDurable(), TopicMessage.Forward, much)]);
        Assert.Equal(
            [false, true, false], new[] { subscriber, topic, page }.Select(stage => _mail.CheckCapacity(stage, false) is not null));

        _mail.Add([new(News.ToDurable(), TopicMessage.Publish, much)]);
        Assert.NotNull(_mail.CheckCapacity(subscriber, isForEvent: false));
        Assert.Null(_mail.CheckCapacity(subscriber, isForEvent: true));

        static int StageOf(TopicKey key) => MemoryMail.GetStage(key.ToDurable());
    }

    [Fact]
    public async Task ASubscriberThatStaysOverloadedCountsAsOneThatFails()
    {
        var topic = MemoryMail.GetStage(News.ToDurable());
        _mail.Add([new(Anna, "one", []), new(Anna, "much", new byte[MemoryMail.MaxBytes])]);

        for (var tries = 0; tries < 200; tries++)
        {
            Assert.NotNull(_mail.CheckCapacity(topic, isForEvent: false));
            await AnswerAsync("one", Outcome.Rejected, Reason.Overloaded);
        }

        await Eventually.Async(
            () => _mail.CheckCapacity(topic, isForEvent: false) is null, () => "the topic is held up", TimeSpan.FromSeconds(20));
    }

    [Fact]
    public async Task ASubscriberThatFailsHoldsUpNobodyAndLosesWhatIsTooMuch()
    {
        var topic = MemoryMail.GetStage(News.ToDurable());
        _mail.Add([new(Anna, "one", []), new(Anna, "much", new byte[MemoryMail.MaxBytes])]);
        Assert.NotNull(_mail.CheckCapacity(topic, isForEvent: false));

        await AnswerAsync("one", Outcome.HandlerFailed, Reason.HandlerThrew);
        await Eventually.Async(() => _mail.CheckCapacity(topic, isForEvent: false) is null, () => "the topic is held up", Patience);
        _mail.Add([new(Anna, "lost", [])]);

        await AnswerAsync("one", Outcome.Replied, Reason.None);
        await AnswerAsync("much", Outcome.Replied, Reason.None);
        await Eventually.Async(() => _mail.IsEmpty, () => "something waits", Patience);
    }

    [Fact]
    public async Task Add_EventsWaitForATopic_SendsThemInOneRequestThatKeepsItsId()
    {
        _mail.Add([Event(), Event(), Event(), new(News.ToDurable(), TopicMessage.Subscribe, []), Event()]);

        await AnswerAsync(TopicMessage.Publish, Outcome.Replied, Reason.None);
        var id = await AnswerAsync("batch", Outcome.Unknown, Reason.ConnectionLost);

        Assert.Equal(id, await AnswerAsync("batch", Outcome.Replied, Reason.None));
        await AnswerAsync(TopicMessage.Subscribe, Outcome.Replied, Reason.None);
        await AnswerAsync(TopicMessage.Publish, Outcome.Replied, Reason.None);
        await Eventually.Async(() => _mail.IsEmpty, () => "something waits", Patience);
    }

    [Fact]
    public async Task Add_EventsExceedABatch_SendsSeveralRequests()
    {
        _mail.Add(Enumerable.Repeat(Event(TopicBatch.MaxBytes / 3), 6));

        foreach (var method in new[] { TopicMessage.Publish, "batch", "batch", TopicMessage.Publish })
        {
            await AnswerAsync(method, Outcome.Replied, Reason.None);
        }

        await Eventually.Async(() => _mail.IsEmpty, () => "something waits", Patience);
    }

    [Fact]
    public async Task Add_ANodeRefusesTheBatchAsTooLarge_SendsEachEventByItself()
    {
        _mail.Add([Event(1), Event(2), Event(3)]);
        var accepted = new List<int>();

        for (var request = 0; request < 4; request++)
        {
            var sent = await _sent.Reader.ReadAsync().AsTask().WaitAsync(Patience);
            var isBatch = TopicBatch.Read(sent.Payload) is not null;
            accepted.AddRange(isBatch ? [] : [sent.Payload.Length - TypedCall.ToPayload(TopicMessage.Publish, default).Length]);
            sent.Answer.SetResult(
                isBatch ? new() { Outcome = Outcome.Rejected, Reason = Reason.TooLarge } : new() { Outcome = Outcome.Replied });
        }

        Assert.Equal([1, 2, 3], accepted);
    }

    [Fact]
    public void CountShared_ContextChanges_EndsTheBatch()
    {
        StoredCall[] calls = [Call("a"), Call("a"), Call("b")];

        Assert.Equal(2, TopicBatch.CountShared(calls));

        static StoredCall Call(string tenant) => new(TopicMessage.Publish, [])
        {
            Context = RequestContext.Parse(Encoding.UTF8.GetBytes($$"""{ "identity": { "caller": { "tenant": "{{tenant}}" } } }""")),
        };
    }

    private static OutgoingMessage Event(int bytes = 0) => new(News.ToDurable(), TopicMessage.Publish, new byte[bytes]);

    private ValueTask<RequestResult> Send(
        string service, string key, ReadOnlyMemory<byte> payload, RequestOptions options, CancellationToken cancellation)
    {
        var sent = new Sent(payload, options.RequestId!, new());
        _sent.Writer.TryWrite(sent);
        return new(sent.Answer.Task);
    }

    /// <summary>Lets pauses pass until the next request comes, answers it, and returns its id.</summary>
    private async Task<string> AnswerAsync(string method, Outcome outcome, Reason reason)
    {
        Sent? sent = null;
        await Eventually.Async(
            () =>
            {
                _clock.Advance(TimeSpan.FromHours(1));
                return _sent.Reader.TryRead(out sent);
            },
            () => $"{method} was not sent",
            Patience);
        Assert.True(sent!.Payload.Span.StartsWith(TypedCall.ToPayload(method, default)), $"another one than {method} was sent");
        sent.Answer.SetResult(new() { Outcome = outcome, Reason = reason });
        return sent.Id;
    }

    private sealed record Sent(ReadOnlyMemory<byte> Payload, string Id, TaskCompletionSource<RequestResult> Answer);
}
