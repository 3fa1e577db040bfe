using Mesh.TestKit.Tests.Events;
using Xunit.Abstractions;
using static Mesh.TestKit.Tests.Recipes.RetryRecipeTests;

namespace Mesh.TestKit.Tests.Sending;

public sealed class SendWarningTests(ITestOutputHelper output) : IAsyncLifetime
{
    private readonly ObservedCluster _node = new(output);
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("mesh-warnings");

    public Task InitializeAsync() => _node.StartAsync(
        mesh => mesh.AddService<IStock, StockService>(stock => stock.MessageAttempts = 1),
        hocon: $"mesh.state.directory = \"{_directory.FullName.Replace('\\', '/')}\"");

    public async Task DisposeAsync()
    {
        await _node.StopAsync();
        _directory.Delete(recursive: true);
    }

    [Fact]
    public async Task Publish_NoServiceUsesEvents_AsksForASubscriber()
    {
        await _node.Cluster.SendAsync(messages => messages.Publish("times", new ArticlePrinted("one")));

        await _node.AdvanceUntilAsync(() => _node.Alarms.Any(alarm => alarm.Kind == "service-not-offered"), TimeSpan.FromSeconds(10));
        Assert.True(_node.HasLogged("Published events have no subscriber"));
        Assert.False(_node.HasLogged("[MeshService]"));
    }

    [Fact]
    public async Task Message_OnlyAttemptFails_IsLoggedWithoutAPlural()
    {
        await _node.Cluster.SendAsync(messages => messages.To<IStock>("tea").Send(stock => stock.Take(0)));

        await _node.AdvanceUntilAsync(() => _node.HasLogged("Message parked"), TimeSpan.FromSeconds(1));
        Assert.True(_node.HasLogged("Message parked", "in attempt 1"));
    }
}
