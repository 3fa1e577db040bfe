using Mesh.Keys;
using Mesh.Storage;
using Mesh.Storage.Groups;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

public sealed class StoreQueueTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public async Task OnNotReached_OwnQueueIsFull_DoesNotBlameTheDatabase()
    {
        await using var cluster = await StartJobsAsync(_ => { });
        var health = cluster.Nodes[0].Services.GetRequiredService<StoreHealth>();
        var queue = new ReadQueue(places: 1, new() { MaxWaiting = 0 });
        var full = await Assert.ThrowsAsync<StoreUnavailableException>(() => queue.RunAsync(() => Task.FromResult(1), default));

        health.OnNotReached("jobs", full.Message);
        health.OnNotReached("jobs", "the disk is full");

        await WaitUntilAsync(() => IsLogged("Store queue is full", "already waiting") && IsLogged("Failed to load or store", "the disk is full"));
        Assert.False(IsLogged("Failed to load or store", "already waiting"));
    }
}
