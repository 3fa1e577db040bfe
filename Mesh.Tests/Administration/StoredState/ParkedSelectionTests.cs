using Mesh.Administration;
using Mesh.Storage;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Administration;

/// <summary>How <c>state retry</c> and <c>state drop</c> page through parked messages.</summary>
public sealed class ParkedSelectionTests
{
    private readonly FakeTimeProvider _clock = new();
    private readonly FakeParkedMessages _store = new();

    [Theory]
    [InlineData(100, 1)]
    [InlineData(4, 3)]
    public async Task Retry_MessagesAreParkedMeanwhile_RetriesEachOriginalOnceAndInOrder(int capacity, int searches)
    {
        _store.AfterPage = page => _store.Parked.AddRange([.. page, 100 + page[0]]);
        var selection = await FindAsync(capacity);

        Assert.Empty(await selection.RetryAsync(default).ToListAsync());

        Assert.Equal([1, 2, 3, 4, 5, 6, 7, 8, 9], _store.Changed);
        Assert.Equal((9, 9, searches), (selection.Count, selection.Changed, _store.Searches));
    }

    [Fact]
    public async Task Retry_InterruptedAndRepeated_ContinuesInOrder()
    {
        using var interruption = new CancellationTokenSource();
        _store.AfterPage = _ => interruption.Cancel();
        var first = await FindAsync();

        await Assert.ThrowsAsync<OperationCanceledException>(async () => await first.RetryAsync(interruption.Token).ToListAsync());
        Assert.Equal([1, 2], _store.Changed);
        await (await FindAsync()).RetryAsync(default).ToListAsync();

        Assert.Equal([1, 2, 3, 4, 5, 6, 7, 8, 9], _store.Changed);
    }

    [Fact]
    public async Task Drop_OneSecondForEachPage_ReportsProgressOnlyAsText()
    {
        _store.AfterPage = _ => _clock.Advance(TimeSpan.FromSeconds(1));

        var lines = await (await FindAsync()).DropAsync(default).ToListAsync();

        Assert.Equal(["Deleted 4 of 9 messages.", "Deleted 8 of 9 messages."], lines.Select(line => line.Parts[0].Line!.Value[0].Text));
        Assert.All(lines, line => Assert.Null(line.Document));
    }

    [Fact]
    public async Task Retry_WithARate_WaitsBetweenSmallPages()
    {
        var selection = new ParkedSelection(_store, new("account"), _clock) { Pacer = new(perSecond: 50, _clock) };
        await selection.FindAsync(default).ToListAsync();

        var retry = selection.RetryAsync(default).ToListAsync();

        Assert.Equal([1, 2, 3, 4, 5], _store.Changed);
        _clock.Advance(TimeSpan.FromMilliseconds(100));
        await retry;
        Assert.Equal(9, selection.Changed);
    }

    private async Task<ParkedSelection> FindAsync(int capacity = 100)
    {
        var selection = new ParkedSelection(_store, new("account"), _clock) { PageSize = 2, Capacity = capacity };
        await selection.FindAsync(default).ToListAsync();
        return selection;
    }

    private sealed class FakeParkedMessages : IParkedMessages
    {
        public List<long> Parked { get; } = [9, 3, 7, 5, 2, 8, 6, 4, 1];

        public List<long> Changed { get; } = [];

        public int Searches { get; private set; }

        public Action<long[]>? AfterPage { get; set; }

        public IAsyncEnumerable<long> FindAsync(ParkedFilter filter, long limit, CancellationToken cancellationToken)
        {
            Searches++;
            return Parked.ToAsyncEnumerable();
        }

        public Task<IReadOnlyList<MessageItem>> ReadAsync(long[] numbers) => throw new NotSupportedException();

        public Task<int> RetryAsync(long[] numbers) => DropAsync(numbers);

        public Task<int> DropAsync(long[] numbers)
        {
            var count = Parked.RemoveAll(number => numbers.Contains(number));
            Changed.AddRange(numbers);
            AfterPage?.Invoke(numbers);
            return Task.FromResult(count);
        }
    }
}
