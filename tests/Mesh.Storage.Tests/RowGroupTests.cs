using System.Text;
using Mesh.Storage.Memory;

namespace Mesh.Storage.Tests;

/// <summary>Reads of rows that share a statement.</summary>
public sealed class RowGroupTests
{
    private static readonly DurableKey Anna = new("account", "anna");

    [Fact]
    public async Task ReadInGroup_ReadersArriveWhileAStatementRuns_ShareOneLaterRead()
    {
        var database = new BreakableDatabase(new MemoryDatabase());
        await using var store = await StateStore.OpenAsync(database, new StoreOptions(), default);
        var claim = await store.ClaimAsync(Anna, default);
        var (hasRead, mayAnswer, reads) = (new TaskCompletionSource(), new TaskCompletionSource(), 0);
        database.AfterRead = () =>
        {
            Interlocked.Increment(ref reads);
            hasRead.TrySetResult();
            return mayAnswer.Task;
        };
        var first = store.ReadInGroupAsync(Anna, default);
        await hasRead.Task;
        await store.CommitAsync(new() { Before = new(Anna, claim.Claim, 0), State = Encoding.UTF8.GetBytes("1") }, default);

        var later = Task.WhenAll(Enumerable.Range(0, 64).Select(_ => store.ReadInGroupAsync(Anna, default)));
        mayAnswer.SetResult();

        Assert.Equal(0, (await first).Stored!.Version);
        Assert.All(await later, row => Assert.Equal(1, row.Stored!.Version));
        Assert.Equal(2, reads);
    }
}
