using System.Text;
using Mesh.Background;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Background;

public sealed class TransientFeedTests
{
    private const long Start = 1_000;

    private readonly TransientFeed _feed = new(new RecentEvents(new FakeTimeProvider()).NewFeed(), Start);

    [Fact]
    public void Add_CompleteSeriesOfTwoPublishers_LeavesNoGap()
    {
        Add(sequence: 1, previous: 0, "a");
        _feed.Add(new(Publisher: 2, Sequence: 1, Previous: 0, IsLast: false, ["x"u8.ToArray()]));
        Add(sequence: 5, previous: 1, "b", "c");
        Add(sequence: 6, previous: 5);
        Add(sequence: 9, previous: 0, "d");

        Assert.Equal("a x b c d", Describe());
    }

    [Fact]
    public void Add_PreviousBatchWasLost_LeavesAGapAndIgnoresItsLateArrival()
    {
        Add(sequence: 1, previous: 0, "a");
        Add(sequence: 3, previous: 2, "c");
        Add(sequence: 2, previous: 1, "b");
        Add(sequence: 3, previous: 2, "c");

        Assert.Equal("a - c", Describe());
    }

    [Fact]
    public void Add_NewSeriesAfterAnUnfinishedSeries_LeavesAGap()
    {
        Add(sequence: 1, previous: 0, "a");
        Add(sequence: 7, previous: 0, "b");

        Assert.Equal("a - b", Describe());
    }

    [Fact]
    public void Add_LastBatchWasLost_WakesListenersWithAGap()
    {
        Add(sequence: 1, previous: 0, "a");
        var changed = _feed.Changed;

        Add(sequence: 3, previous: 2);

        Assert.True(changed.IsCompleted);
        Assert.Equal(Start + 2, _feed.Read(Start + 1).From);
    }

    [Theory]
    [InlineData(false, "a -")]
    [InlineData(true, "a")]
    public void OnSecondPassed_PublisherIsSilent_LeavesAGapUnlessItsSeriesHasEnded(bool hasEnded, string expected)
    {
        Add(sequence: 1, previous: 0, "a");
        if (hasEnded)
        {
            Add(sequence: 2, previous: 1);
        }

        Pass(TransientFeed.MaxSilentSeconds - 1);
        Assert.Equal("a", Describe());
        Pass(TransientFeed.MaxSilentSeconds + 1);
        Assert.Equal(expected, Describe());
    }

    [Theory]
    [InlineData(Start - 1, 0)]
    [InlineData(Start + 3, 0)]
    [InlineData(0, Start - 1)]
    public void Read_NumberOfAnotherFeed_ReturnsNoEarlierEvents(long after, long known)
    {
        Add(sequence: 1, previous: 0, "a", "b");

        var page = _feed.Read(after, known);

        Assert.Equal((Start + 2, 0), (page.From, page.Events.Length));
    }

    [Fact]
    public void IsExpired_OnlyAListenerPolls_StaysFalseUntilThePollsEnd()
    {
        Pass(TransientFeed.MaxIdleSeconds - 1);
        _feed.Read(Start);
        Pass(TransientFeed.MaxIdleSeconds - 1);
        Assert.False(_feed.IsExpired);

        Pass(1);
        Assert.True(_feed.IsExpired);
    }

    [Fact]
    public void BatchRead_TruncatedPayload_ReturnsNull()
    {
        var payload = new TransientBatch(1, 2, 3, IsLast: false, ["event"u8.ToArray()]).ToPayload();

        var readable = Enumerable.Range(0, payload.Length + 1)
            .Where(length => TransientBatch.Read(payload.AsMemory(0, length)) is not null);

        Assert.Equal([TransientBatch.EmptyBytes, payload.Length], readable);
    }

    private void Add(long sequence, long previous, params string[] events) => _feed.Add(new(
        Publisher: 1, sequence, previous, IsLast: events.Length == 0, [.. events.Select(text => Encoding.UTF8.GetBytes(text))]));

    private void Pass(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            _feed.OnSecondPassed();
        }
    }

    /// <summary>Returns the events in order, with a hyphen for each skipped number.</summary>
    private string Describe()
    {
        var events = _feed.Read(after: 0).Events.ToDictionary(live => live.Number, live => Encoding.UTF8.GetString(live.Value.Span));
        var numbers = Enumerable.Range(1, (int)(_feed.Last - Start)).Select(index => Start + index);
        return string.Join(' ', numbers.Select(number => events.GetValueOrDefault(number, "-")));
    }
}
