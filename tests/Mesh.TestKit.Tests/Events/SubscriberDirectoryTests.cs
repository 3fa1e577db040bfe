using Mesh.Background;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Storage.Memory;
using Mesh.TestKit.Tests.Background;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Events;

public sealed class SubscriberDirectoryTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public async Task Refresh_HasReadBeforeAnUnsubscription_DoesNotUndoIt()
    {
        await using var cluster = await StartJobsAsync(_ => { });
        var runtime = cluster.Nodes[0].Services.GetRequiredService<MeshRuntime>();
        var database = new BreakableDatabase(new MemoryDatabase());
        await using var store = await StateStore.OpenAsync(database, new(), default);
        await using var connection = new StoreConnection(runtime.Options.State, runtime.Node);
        connection.Use(store);
        var directory = new SubscriberDirectory(connection, new(connection, runtime.Node), Clock, () => runtime.View);
        var (billing, shipping) = (new Subscription("orders", "billing"), new Subscription("orders", "shipping"));
        await StoredSubscriptions.ChangeAsync(store, stored => stored.With([billing, shipping]), default);
        var (hasRead, mayContinue) = (new TaskCompletionSource(), new TaskCompletionSource());
        database.AfterRead = () => hasRead.TrySetResult() ? mayContinue.Task : Task.CompletedTask;

        var refresh = directory.StartAsync([], CancellationToken.None, stopping: new(canceled: true));
        await hasRead.Task;
        await directory.RetireAsync(billing, CancellationToken.None);
        mayContinue.SetResult();
        await refresh;

        Assert.Equal([new DurableKey("shipping", "a")], directory.GetReceivers("orders", "a"));
        Assert.True(directory.IsRetired("orders", "billing"));
    }
}
