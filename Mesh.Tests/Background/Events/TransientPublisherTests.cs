using System.Threading.Channels;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Telemetry;
using Mesh.Tests.Support;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Background;

public sealed class TransientPublisherTests
{
    private static readonly TopicKey Key = new("token", "anna");
    private static readonly byte[] Large = new byte[60_000];

    private readonly FakeTimeProvider _clock = new();
    private readonly Channel<Sent> _sent = Channel.CreateUnbounded<Sent>();
    private readonly TopicCounts _counts = new();
    private readonly TransientPublisher _publisher;

    public TransientPublisherTests() => _publisher = new(
        new(["token"], () => MeshView.Empty),
        Send,
        new RequestLimits(Patience, Patience, MaxPayloadBytes: 1 << 20, MaxInFlight: 10, new(0, 0, 1, default, default)),
        new NodeContext("node1", _clock, NullLogger.Instance),
        _counts,
        id: 1);

    private long Dropped => _counts.Read().GetValueOrDefault(Key.Topic).Dropped;

    [Fact]
    public async Task Publish_WhileABatchIsInFlight_SharesTheNextBatch()
    {
        var first = await StartSeriesAsync();
        await _publisher.Publish(Key, [2]);
        await _publisher.Publish(Key, [3]);
        first.Answer(Outcome.Replied);

        var second = await NextAsync();

        Assert.Equal([2, 3], second.Batch.Events.Select(json => (int)json.Span[0]));
        Assert.Equal(first.Batch.Sequence, second.Batch.Previous);
    }

    [Fact]
    public async Task Batch_MayHaveArrived_IsNotRepeatedAndTheEndOfTheSeriesNamesIt()
    {
        var first = await StartSeriesAsync();
        first.Answer(Outcome.Unknown);

        var end = await PassTimeUntilNextAsync();

        Assert.False(first.Options.Idempotent);
        Assert.Equal((true, first.Batch.Sequence, 0, 1L), (end.Batch.IsLast, end.Batch.Previous, end.Batch.Events.Count, Dropped));
    }

    [Fact]
    public async Task Batch_WasRejected_IsRepeated()
    {
        var first = await StartSeriesAsync();
        first.Answer(Outcome.Rejected);

        var again = await PassTimeUntilNextAsync();

        Assert.Equal((first.Batch.Sequence, 1, 0L), (again.Batch.Sequence, again.Batch.Events.Count, Dropped));
    }

    [Fact]
    public async Task EndOfSeries_AnsweredByAStandIn_IsRepeated()
    {
        (await StartSeriesAsync()).Answer(Outcome.Replied);
        var end = await PassTimeUntilNextAsync();

        end.Answer(Outcome.Replied, node: "stand-in");

        Assert.Equal(end.Batch.Sequence, (await PassTimeUntilNextAsync()).Batch.Previous);
    }

    [Fact]
    public async Task Publish_BeyondTheWindow_WaitsUntilTheBacklogIsSent()
    {
        var first = await StartSeriesAsync();
        await _publisher.Publish(Key, Large);

        var waiting = _publisher.Publish(Key, Large);

        Assert.False(waiting.IsCompleted);
        first.Answer(Outcome.Replied);
        await waiting.WaitAsync(Patience);
    }

    [Fact]
    public async Task Publish_QueueIsFull_DropsEventsAndSendsOneGap()
    {
        var sent = await StartSeriesAsync();
        var capacity = TransientQueue.MaxBytes / TransientQueue.GetSize(Large);
        for (var count = 0; count < capacity + 3; count++)
        {
            _ = _publisher.Publish(Key, Large);
        }

        var lengths = new List<int>();
        while (lengths.Count <= capacity)
        {
            sent.Answer(Outcome.Replied);
            sent = await NextAsync();
            lengths.AddRange(sent.Batch.Events.Select(json => json.Length));
        }

        Assert.Equal(Enumerable.Repeat(Large.Length, capacity).Append(0), lengths);
        Assert.Equal(3, Dropped);
    }

    [Fact]
    public async Task Publish_QueuesOfManyKeysAreFull_DropsEvents()
    {
        await StartSeriesAsync();

        for (var count = 0; count < 2 * TransientPublisher.MaxBytes / Large.Length; count++)
        {
            _ = _publisher.Publish(Key with { Key = $"{count % 20}" }, Large);
        }

        Assert.InRange(Dropped, 1_000, 1_200);
    }

    [Fact]
    public async Task PublishAsync_TooManyKeys_WaitsUntilASeriesHasEnded()
    {
        (await StartSeriesAsync()).Answer(Outcome.Replied);
        var end = await PassTimeUntilNextAsync();
        PublishToOtherKeys(TransientPublisher.WindowKeys - 1);
        using var stop = new CancellationTokenSource();

        var canceled = _publisher.PublishAsync(Key with { Key = "canceled" }, [1], stop.Token);
        var waiting = _publisher.PublishAsync(Key with { Key = "waiting" }, [1], CancellationToken.None);
        var known = _publisher.PublishAsync(Key with { Key = "0" }, [2], CancellationToken.None);
        await stop.CancelAsync();

        Assert.Equal((false, true), (waiting.IsCompleted, known.IsCompleted));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => canceled);
        end.Answer(Outcome.Replied);
        await Eventually.Async(
            () =>
            {
                _clock.Advance(TransientPublisher.Linger);
                return waiting.IsCompletedSuccessfully;
            },
            () => "the publisher still waits",
            Patience);
        Assert.Equal(0, Dropped);
    }

    [Fact]
    public async Task Publish_MaximumNumberOfKeys_DropsOnlyTheEventsOfFurtherKeys()
    {
        await StartSeriesAsync();
        PublishToOtherKeys(TransientPublisher.MaxKeys - 1);
        await _publisher.Publish(Key, [2]);
        Assert.Equal(0, Dropped);

        await _publisher.Publish(Key with { Key = "further" }, [1]);

        Assert.Equal(1, Dropped);
    }

    [Fact]
    public async Task Close_SeriesContinuedDuringTheDrain_SendsAGapAndRefusesFurtherEvents()
    {
        var first = await StartSeriesAsync();
        await _publisher.DrainAsync(Patience, CancellationToken.None).WaitAsync(Patience);
        await _publisher.PublishAsync(Key, [2], CancellationToken.None);

        _publisher.Close();
        var refusal = await Assert.ThrowsAsync<MeshException>(() => _publisher.PublishAsync(Key, [3], CancellationToken.None));
        first.Answer(Outcome.Replied);

        Assert.Equal(Reason.Draining, refusal.Reason);
        Assert.Equal([1, 0], (await NextAsync()).Batch.Events.Select(json => json.Length));
    }

    [Fact]
    public async Task FlushAsync_BatchIsInFlight_EndsTheSeriesWithoutWaitingForTheClock()
    {
        var first = await StartSeriesAsync();

        var drained = _publisher.FlushAsync();
        first.Answer(Outcome.Replied);
        var end = await NextAsync();

        Assert.Equal((true, false), (end.Batch.IsLast, drained.IsCompleted));
        end.Answer(Outcome.Replied);
        await drained.WaitAsync(Patience);
    }

    private ValueTask<RequestResult> Send(
        string service, string key, ReadOnlyMemory<byte> payload, RequestOptions options, CancellationToken cancellation)
    {
        var sent = new Sent(key, TransientBatch.Read(payload)!, options, new());
        _sent.Writer.TryWrite(sent);
        return new(sent.Result.Task);
    }

    private async Task<Sent> StartSeriesAsync()
    {
        await _publisher.Publish(Key, [1]);
        return await NextAsync();
    }

    private void PublishToOtherKeys(int count)
    {
        for (var number = 0; number < count; number++)
        {
            _ = _publisher.Publish(Key with { Key = $"{number}" }, [1]);
        }
    }

    private Task<Sent> NextAsync() => _sent.Reader.ReadAsync().AsTask().WaitAsync(Patience);

    private async Task<Sent> PassTimeUntilNextAsync()
    {
        await Eventually.Async(
            () =>
            {
                _clock.Advance(TransientPublisher.Linger);
                return _sent.Reader.Count > 0;
            },
            () => "nothing was sent",
            Patience);
        return await NextAsync();
    }

    private sealed record Sent(string Key, TransientBatch Batch, RequestOptions Options, TaskCompletionSource<RequestResult> Result)
    {
        public void Answer(Outcome outcome, string? node = null) => Result.SetResult(new() { Outcome = outcome, Node = node });
    }
}
