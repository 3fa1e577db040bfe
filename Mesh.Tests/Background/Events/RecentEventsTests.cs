using Mesh.Background;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Background;

public sealed class RecentEventsTests
{
    private const long Since = 7;

    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(5);

    private readonly FakeTimeProvider _clock = new();
    private readonly RecentEvents _recent;
    private readonly RecentEvents.Feed _feed;

    public RecentEventsTests() => _feed = (_recent = new(_clock)).NewFeed();

    [Fact]
    public async Task AReaderWaitsForTheNextEventOrItsTimeOrTheEndOfTheKey()
    {
        var first = _feed.ReadAsync(Since, 0, Wait, default).AsTask();
        var waited = !first.IsCompleted;
        _feed.Add(Since, new(1, "{}"u8.ToArray()));
        Assert.Equal((true, 1), (waited, (await first)!.Last));

        var second = _feed.ReadAsync(Since, 1, Wait, default).AsTask();
        _clock.Advance(Wait);
        Assert.Empty((await second)!.Events);

        var third = _feed.ReadAsync(Since, 1, Wait, default).AsTask();
        _feed.Close();
        Assert.Empty((await third)!.Events);
    }

    [Fact]
    public async Task TheOldestEventsOfAllKeysMakeRoom()
    {
        var (other, large) = (_recent.NewFeed(), new byte[RecentEvents.MaxBytes / 4]);
        _feed.Add(Since, new(1, large));
        _feed.Add(Since, new(2, large));
        other.Add(Since, new(1, large));
        other.Add(Since, new(2, large));

        Assert.Equal(2, (await _feed.ReadAsync(Since, 0, default, default))!.Events[0].Number);
        Assert.Equal(1, (await other.ReadAsync(Since, 0, default, default))!.Events[0].Number);
    }

    [Fact]
    public async Task EventsOfAKeyWhoseStateWasDroppedDoNotComeAgain()
    {
        _feed.Add(Since, new(1, "{}"u8.ToArray()));
        _clock.Advance(Wait);

        Assert.Empty((await _feed.ReadAsync(since: 0, 0, default, default))!.Events);
    }

    [Fact]
    public async Task Events_LostByTheKey_AreNotReplayed()
    {
        Enumerable.Range(1, 3).ToList().ForEach(number => _feed.Add(Since, new(number, "{}"u8.ToArray())));

        _feed.DropAfter(1);

        Assert.Equal([1], (await _feed.ReadAsync(Since, 0, default, default))!.Events.Select(live => live.Number));
    }

    [Fact]
    public void APageHasWhatFitsAndIsNotReadIfItIsCutShort()
    {
        var bytes = new EventPage(Since, 3, [new(4, new byte[100]), new(6, new byte[100]), new(7, new byte[100])]).ToBytes(maxBytes: 300);

        var read = EventPage.Read(bytes)!;
        Assert.Equal((Since, 3L, 6L, 2), (read.Since, read.From, read.Last, read.Events.Length));
        Assert.Null(EventPage.Read(bytes.AsMemory(..^1)));
        Assert.Null(EventPage.Read(bytes.AsMemory(..20)));
    }
}
