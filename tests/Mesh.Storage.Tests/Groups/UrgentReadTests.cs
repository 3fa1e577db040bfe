using Mesh.Storage.Memory;

namespace Mesh.Storage.Tests.Groups;

/// <summary>After a fault thousands of keys read at once, and commits must not wait behind them.</summary>
public sealed class UrgentReadTests
{
    [Fact]
    public async Task AMailboxIsCountedBeforeTheReadsThatWaitAndBeyondTheirLimit()
    {
        var database = new BreakableDatabase(new MemoryDatabase());
        await using var store = await StateStore.OpenAsync(database, new StoreOptions { MaxWaiting = 5 }, default);
        var (first, second) = (new TaskCompletionSource(), new TaskCompletionSource());
        Task[] running = [ReadAsync(first.Task), ReadAsync(second.Task)]; // they take both places
        Task[] waiting = [.. Enumerable.Range(0, 3).Select(_ => ReadAsync(Task.CompletedTask))];
        await Assert.ThrowsAsync<StoreUnavailableException>(() => ReadAsync(Task.CompletedTask));
        var countsBefore = new List<int>();
        database.Before = () =>
        {
            countsBefore.Add(database.MailCounts);
            return Task.CompletedTask;
        };

        var count = store.CountMailAsync(new DurableKey("account", "a"), limit: 10, default);
        first.SetResult(); // with one place, the others run one after the other
        await Task.WhenAll([count, .. waiting]);
        second.SetResult();
        await Task.WhenAll(running);

        Assert.Equal([0, 1, 1, 1], countsBefore);

        Task ReadAsync(Task answer)
        {
            database.Before = () => answer;
            return store.FindReplyAsync(Guid.Empty, default);
        }
    }
}
