using Mesh.Background;
using Mesh.Keys;
using Mesh.Storage;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Events;

/// <summary>Events for a method that no node has.</summary>
public sealed class WaitingEventTests(ITestOutputHelper output) : IAsyncLifetime
{
    private static readonly TimeSpan Step = TimeSpan.FromMinutes(2);
    private static readonly DurableKey Subscriber = new("bonus", "a");

    private readonly ObservedCluster _test = new(output);

    [MeshService("bonus")]
    public interface IBonus
    {
        [On<Ordered>]
        ValueTask Earn(Ordered order);
    }

    [MeshService("bonus")]
    public interface IBonusByRequest
    {
        ValueTask Follow();

        [On<Ordered>(ByRequest = true)]
        ValueTask Earn(Ordered order);
    }

    [MeshService("bonus")]
    public interface IBonusWithoutMethod
    {
        ValueTask Follow();
    }

    [MeshService("audit")]
    public interface IAudit
    {
        [On<Ordered>]
        ValueTask Note(Ordered order);
    }

    private IServiceProvider Node => _test.Cluster.Nodes.Single().Services;

    private int WaitingEvents => _test.Cluster.Database.Tables.AllMail.Count(mail => mail.Key == Subscriber);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _test.StopAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Events_MethodIsMissingForHalfAnHour_AreReportedAndThenDelivered(bool byRequest)
    {
        await RemoveMethodAndPublishAsync(byRequest);

        await AdvanceAsync(TimeSpan.FromMinutes(30));
        await PublishAsync(2);

        Assert.Equal(["audit 1", "audit 2"], _test.Calls.Received);
        Assert.Contains(_test.Alarms, alarm => alarm is { Kind: "calls-incompatible", Subject: "bonus" });
        Assert.True(_test.HasLogged("pbm state unsubscribe ordered bonus"));

        await _test.RedeployAsync(mesh => AddBonus(mesh, byRequest));
        await _test.AdvanceUntilAsync(() => WaitingEvents == 0, Step);

        Assert.Equal(["audit 1", "audit 2", "bonus 1", "bonus 2"], _test.Calls.Received.Order(StringComparer.Ordinal));
        Assert.Empty(Node.GetRequiredService<SubscriberDirectory>().Waiting);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Events_OperatorUnsubscribes_AreDropped(bool byRequest)
    {
        await RemoveMethodAndPublishAsync(byRequest);
        var directory = Node.GetRequiredService<SubscriberDirectory>();

        await directory.RetireAsync(new("ordered", "bonus"), CancellationToken.None);
        await _test.AdvanceUntilAsync(() => WaitingEvents == 0 && !directory.Waiting.Any(), Step);
        await PublishAsync(2);

        Assert.Equal(0, WaitingEvents);
        Assert.Equal(["audit 1", "audit 2"], _test.Calls.Received);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Mailbox_HoldsWaitingEvents_IsNeverFullOnALaterNode(bool byRequest)
    {
        await RemoveMethodAndPublishAsync(byRequest);
        await AdvanceAsync(2 * Step);
        await _test.RedeployAsync(AddBonusWithoutMethod);
        var store = Node.GetRequiredService<StoreConnection>().Store;
        var receivers = Enumerable.Repeat(Subscriber, 1_000);

        Assert.NotNull(await new MailboxLimits(_test.Clock).ValidateAsync(store, receivers, limit: 1, CancellationToken.None));
        Assert.Null(await Node.GetRequiredService<MailboxLimits>().ValidateAsync(store, receivers, limit: 1, CancellationToken.None));
        Assert.False(Node.GetRequiredService<MailboxLimits>().IsUnlimited("audit"));
    }

    [Fact]
    public async Task Subscription_MethodChangesToByRequest_EndsWithoutAnOperator()
    {
        await _test.StartAsync(mesh => AddBonus(mesh, byRequest: false));
        await _test.RedeployAsync(mesh => AddBonus(mesh, byRequest: true));

        var directory = Node.GetRequiredService<SubscriberDirectory>();
        await _test.AdvanceUntilAsync(() => !directory.GetReceivers("ordered", "a").Contains(Subscriber), Step);
        await PublishAsync(1);

        Assert.Equal(["audit 1"], _test.Calls.Received);
    }

    private static void AddBonus(MeshBuilder mesh, bool byRequest) =>
        (byRequest ? mesh.AddService<IBonusByRequest, Bonus>() : mesh.AddService<IBonus, Bonus>()).AddService<IAudit, Audit>();

    private static void AddBonusWithoutMethod(MeshBuilder mesh) => mesh.AddService<IBonusWithoutMethod, Bonus>().AddService<IAudit, Audit>();

    private async Task RemoveMethodAndPublishAsync(bool byRequest)
    {
        await _test.StartAsync(mesh => AddBonus(mesh, byRequest));
        if (byRequest)
        {
            await _test.Cluster.Get<IBonusByRequest>("a").Follow();
            await _test.Cluster.WaitUntilIdleAsync();
        }

        await _test.RedeployAsync(AddBonusWithoutMethod);
        await PublishAsync(1);
        Assert.Equal(1, WaitingEvents);
    }

    private async Task PublishAsync(int number)
    {
        await _test.Cluster.SendAsync(messages => messages.Publish("a", new Ordered(number)));
        await _test.Cluster.WaitUntilIdleAsync();
    }

    private Task AdvanceAsync(TimeSpan time)
    {
        var end = _test.Clock.GetUtcNow() + time;
        return _test.AdvanceUntilAsync(() => _test.Clock.GetUtcNow() >= end, Step);
    }

    [MeshTopic("ordered")]
    public sealed record Ordered(int Number);

    internal sealed class Bonus(IEvents events, Calls calls) : IBonus, IBonusByRequest, IBonusWithoutMethod
    {
        public ValueTask Follow()
        {
            events.Subscribe<Ordered>("a");
            return default;
        }

        public ValueTask Earn(Ordered order) => calls.Record($"bonus {order.Number}");
    }

    internal sealed class Audit(Calls calls) : IAudit
    {
        public ValueTask Note(Ordered order) => calls.Record($"audit {order.Number}");
    }
}
