using System.Threading.Channels;
using Mesh.Background;
using Mesh.Keys;
using Mesh.Telemetry;
using Mesh.TypedServices;
using Microsoft.Extensions.Logging.Abstractions;

namespace Mesh.Tests.Background;

/// <summary>A node's listeners, whose topic key is played by the test.</summary>
public sealed class ListenerGapTests : IDisposable
{
    private static readonly TopicKey Key = new("orders", "anna");

    private readonly Channel<EventPage> _replays = Channel.CreateUnbounded<EventPage>();
    private readonly Channel<EventPage> _live = Channel.CreateUnbounded<EventPage>();
    private readonly Listeners _listeners;

    public ListenerGapTests() =>
        _listeners = new(AnswerAsync, TimeSpan.FromMinutes(1), new NodeContext("node1", TimeProvider.System, NullLogger.Instance), new());

    public void Dispose() => _listeners.Dispose();

    [Fact]
    public async Task Read_KeyReportsLostEventsOrHasAHole_ReturnsEachGapOnce()
    {
        Write(_replays, from: 1);
        using var listener = _listeners.Add(Key, after: null);
        Write(_live, from: 1); // an idle poll
        Write(_live, from: 3);
        Write(_live, from: 3, 4, 5, 7);

        Assert.Equal(["missed 1-3:", "4 5", "missed 5-6: 7"], await ReadAsync(listener, 3));
    }

    [Fact]
    public async Task Read_ListenerIsAheadOfThisNode_ReportsNoGap()
    {
        Write(_replays, from: 2);
        Write(_replays, from: 4);
        using var listener = _listeners.Add(Key, after: 4);
        Write(_live, from: 2, 3);
        Write(_live, from: 3, 4, 5);

        Assert.Equal(["5"], await ReadAsync(listener, 1));
    }

    [Fact]
    public async Task Read_KeyHasOnlyItsLastEvents_ReportsTheOthers()
    {
        Write(_replays, from: 9);
        Write(_replays, from: 1, 8, 9);
        using var listener = _listeners.Add(Key, after: 1);
        Write(_live, from: 9, 10);

        Assert.Equal(["missed 1-7: 8 9", "10"], await ReadAsync(listener, 2));
    }

    [Fact]
    public async Task Read_RestartedNumbersContinueAtTheSameNumber_ReportsTheRestart()
    {
        Write(_replays, from: 3);
        using var listener = _listeners.Add(Key, after: null);
        _live.Writer.TryWrite(new(Since: 2, From: 0, [new(4, "{}"u8.ToArray())]));

        Assert.Equal(["missed 3-0:", "missed 0-3: 4"], await ReadAsync(listener, 2));
    }

    private static void Write(Channel<EventPage> pages, long from, params long[] numbers) =>
        pages.Writer.TryWrite(new(Since: 1, from, [.. numbers.Select(number => new LiveEvent(number, "{}"u8.ToArray()))]));

    private static async Task<List<string>> ReadAsync(TopicListener listener, int count)
    {
        var runs = new List<string>();
        while (runs.Count < count)
        {
            var run = await listener.ReadAsync(default).AsTask().WaitAsync(Patience);
            var gap = run.Missed is { } missed ? $"missed {missed.Last}-{missed.After}: " : "";
            runs.Add((gap + string.Join(' ', run.Events.Select(live => live.Number))).Trim());
        }

        return runs;
    }

    private async ValueTask<RequestResult> AnswerAsync(
        string service, string key, ReadOnlyMemory<byte> payload, RequestOptions options, CancellationToken cancellationToken)
    {
        var pages = payload.Span.StartsWith(TypedCall.ToPayload(TopicMessage.Replay, default)) ? _replays : _live;
        var page = await pages.Reader.ReadAsync(cancellationToken);
        return new() { Outcome = Outcome.Replied, Payload = page.ToBytes(maxBytes: 1_000) };
    }
}
