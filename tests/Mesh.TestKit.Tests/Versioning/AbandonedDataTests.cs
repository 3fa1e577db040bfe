using Akka.Actor;
using Akka.Hosting;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Versioning;

public sealed class AbandonedDataTests(ITestOutputHelper output) : IAsyncLifetime
{
    private static readonly TimeSpan Step = TimeSpan.FromMinutes(10);

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("mesh-state-");
    private readonly ObservedCluster _test = new(output);

    private string Sqlite => $"mesh.state.directory = \"{_directory.FullName.Replace('\\', '/')}\"";

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _test.StopAsync();
        _directory.Delete(recursive: true);
    }

    [Fact]
    public async Task Store_ServiceRenamed_ReportsItsStateAndItsReminders()
    {
        await _test.StartAsync(mesh => mesh.AddService<IPlan, Plan>().AddService<IShelf, ShelfService>(), hocon: Sqlite);
        await _test.Cluster.Get<IShelf>("tea").Take(1);
        await _test.Cluster.Get<IPlan>("anna").Begin();

        await _test.RedeployAsync(mesh => mesh.AddService<IShelf, ShelfService>());
        await _test.AdvanceUntilAsync(() => _test.Alarms.Any(alarm => alarm.Kind == "service-not-offered"), Step);

        Assert.Equal("plan", Assert.Single(_test.Alarms).Subject);
        Mentions.All(Assert.Single(_test.Log, line => Mentions.Has(line, "Stored data belongs to")), "plan", "MeshService");

        await _test.AddNodeAsync(mesh => mesh.AddService<IPlan, Plan>());
        await _test.AdvanceUntilAsync(() => !_test.Alarms.Any(), Step);
    }

    [Fact]
    public async Task Store_RoutedMessagesHaveNoService_ReportsThemAtTheFirstCheck()
    {
        await _test.StartAsync(
            mesh => mesh.AddService<IShelf, ShelfService>().AddRoute<IPlan, IPlan>(route => route.On<string>(key => key).Call((plan, _) => plan.Begin())),
            hocon: Sqlite);
        _test.Cluster.Nodes[0].Services.GetRequiredService<ActorRegistry>().Get<IPlan>().Tell("anna", ActorRefs.NoSender);

        await _test.RedeployAsync(mesh => mesh.AddService<IShelf, ShelfService>());
        await _test.AdvanceUntilAsync(() => _test.HasLogged("Routed messages are stranded", "'plan'", "1 keys"), TimeSpan.FromSeconds(5));

        Assert.False(_test.HasLogged("Stored data belongs to"));
    }

    [Fact]
    public async Task Store_EventTypeRenamed_ReportsItsSubscriptions()
    {
        await _test.StartAsync(mesh => mesh.AddService<IWatcher, Watcher>(), hocon: Sqlite);
        await _test.Cluster.Get<IWatcher>("anna").Watch();
        await _test.AdvanceUntilAsync(() => !_test.Calls.Received.IsEmpty, TimeSpan.FromSeconds(1));

        await _test.RedeployAsync(mesh => mesh.AddService<IRenamedWatcher, RenamedWatcher>());

        await _test.AdvanceUntilAsync(() => _test.HasLogged("Stored subscriptions", "watcher", "shipped", "MeshTopic"), Step);
    }

    [MeshTopic("shipped")]
    public sealed record Shipped(string Order);

    [MeshTopic("dispatched")]
    public sealed record Dispatched(string Order);

    [MeshService("plan")]
    public interface IPlan
    {
        ValueTask Begin();
    }

    [MeshService("watcher")]
    public interface IWatcher
    {
        ValueTask Watch();

        [On<Shipped>(ByRequest = true)]
        ValueTask Take(Shipped shipped);
    }

    [MeshService("watcher")]
    public interface IRenamedWatcher
    {
        [On<Dispatched>(ByRequest = true)]
        ValueTask Take(Dispatched dispatched);
    }

    internal sealed class Plan(IReminders<IPlan> reminders) : IPlan
    {
        public ValueTask Begin()
        {
            reminders.Set("renew", TimeSpan.FromMinutes(1), plan => plan.Begin());
            return default;
        }
    }

    internal sealed class Watcher(IEvents events, Calls calls) : IWatcher
    {
        public ValueTask Watch()
        {
            events.Subscribe<Shipped>("all");
            events.Publish("all", new Shipped("first"));
            return default;
        }

        public ValueTask Take(Shipped shipped) => calls.Record(shipped.Order);
    }

    internal sealed class RenamedWatcher : IRenamedWatcher
    {
        public ValueTask Take(Dispatched dispatched) => default;
    }
}
