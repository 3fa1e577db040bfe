using Mesh.Storage.Groups;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Storage.Tests.Groups;

public sealed class ReadQueueTests
{
    [Theory]
    [InlineData(900, true)]
    [InlineData(1_000, false)]
    public async Task RunAsync_QueueIsFull_BlamesTheNodeOnlyWhileTheStoreAnswers(int silentMilliseconds, bool blamesNode)
    {
        var clock = new FakeTimeProvider();
        var queue = new ReadQueue(places: 1, new() { MaxWaiting = 1, Clock = clock });
        var answer = new TaskCompletionSource<int>();
        var first = queue.RunAsync(() => answer.Task, default);
        clock.Advance(TimeSpan.FromMilliseconds(silentMilliseconds));

        var full = await Assert.ThrowsAsync<StoreUnavailableException>(() => queue.RunAsync(() => answer.Task, default));

        Assert.Equal(blamesNode, StoreOverload.IsReasonFor(full.Message));
        answer.SetResult(1);
        await first;
    }
}
