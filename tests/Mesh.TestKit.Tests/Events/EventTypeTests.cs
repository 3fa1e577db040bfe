using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Events;

public sealed class EventTypeTests(ITestOutputHelper output) : IAsyncLifetime
{
    private readonly ObservedCluster _test = new(output);

    private IDesk Desk => _test.Cluster.Get<IDesk>("anna");

    public Task InitializeAsync() => _test.StartAsync(mesh => mesh.AddService<IDesk, DeskService>().AddService<IShipping, Shipping>());

    public Task DisposeAsync() => _test.StopAsync();

    [Theory]
    [InlineData("unrelated")]
    [InlineData("empty")]
    [InlineData("compatible")]
    public async Task Publish_SubscriberTakesAnotherTypeOfTheSameName_IsRefused(string kind)
    {
        var refusal = await Assert.ThrowsAsync<MeshException>(() => Desk.Publish(kind).AsTask());

        Mentions.All(refusal.Message, "order-cancelled", "IShipping", "MeshTopic");
    }

    [Fact]
    public async Task SendAsync_SubscriberTakesAnotherTypeOfTheSameName_IsRefused()
    {
        var mesh = _test.Cluster.Nodes[0].Services.GetRequiredService<IMesh>();

        var refusal = await Assert.ThrowsAsync<ArgumentException>(
            async () => await mesh.SendAsync(messages => messages.Publish("anna", new Compatible.Order.Cancelled("17", 4))));

        Mentions.All(refusal.Message, "order-cancelled", "IShipping", "MeshTopic");
    }

    [Fact]
    public async Task Publish_CopyOfTheSubscribersTypeNamesTheTopic_IsDelivered()
    {
        await Desk.Publish("copy");
        await Desk.Publish("copy");
        await _test.AdvanceUntilAsync(() => _test.Calls.Received.Count == 2, TimeSpan.FromSeconds(1));

        Assert.Equal(["17 4", "17 4"], _test.Calls.Received);
    }

    [Fact]
    public async Task Publish_AsInterfaceWithoutDerivedTypes_UsesTheTopicOfTheValue()
    {
        await Desk.Publish("interface");
        await _test.AdvanceUntilAsync(() => _test.Calls.Received.Count == 1, TimeSpan.FromSeconds(1));

        Assert.Equal(["17 4"], _test.Calls.Received);
    }

    [Theory]
    [InlineData("large-event")]
    [InlineData("large-message")]
    [InlineData("large-result")]
    public async Task Call_SizeLimitExceeded_NamesTheSetting(string kind)
    {
        var refusal = await Assert.ThrowsAsync<MeshException>(() => Desk.Publish(kind).AsTask());

        Mentions.All(refusal.Message, "bytes", "mesh.requests.max-payload");
    }

    public interface IDomainEvent;

    [MeshService("desk")]
    public interface IDesk
    {
        ValueTask<string> Publish(string kind);
    }

    [MeshService("shipping")]
    public interface IShipping
    {
        [On<Order.Cancelled>]
        ValueTask Stop(Order.Cancelled order);
    }

    public static class Order
    {
        public sealed record Cancelled(string Id, decimal Refund) : IDomainEvent
        {
            public string? Coupon { get; init; } // it could not hold IsLate of the copy, so this is no rename
        }
    }

    public static class Unrelated
    {
        public static class Order
        {
            public sealed record Cancelled(string Address);
        }
    }

    public static class Empty
    {
        public static class Order
        {
            public sealed record Cancelled;
        }
    }

    public static class Compatible
    {
        public static class Order
        {
            public sealed record Cancelled(string Id, decimal Refund);
        }
    }

    public static class Copy
    {
        public static class Order
        {
            [MeshTopic("order-cancelled")]
            public sealed record Cancelled(string Id, decimal Refund, bool IsLate);
        }
    }

    internal sealed class DeskService(IEvents events, IMessages messages) : IDesk
    {
        public ValueTask<string> Publish(string kind)
        {
            switch (kind)
            {
                case "unrelated":
                    events.Publish(new Unrelated.Order.Cancelled("anna@example.org"));
                    break;
                case "empty":
                    events.Publish(new Empty.Order.Cancelled());
                    break;
                case "compatible":
                    events.Publish(new Compatible.Order.Cancelled("17", 4));
                    break;
                case "copy":
                    events.Publish(new Copy.Order.Cancelled("17", 4, IsLate: true));
                    break;
                case "interface":
                    events.Publish<IDomainEvent>(new Order.Cancelled("17", 4));
                    break;
                case "large-event":
                    events.Publish(new Order.Cancelled(new string('a', 100_000), 4));
                    break;
                case "large-message":
                    messages.To<IDesk>("ben").Send(async desk => await desk.Publish(new string('a', 2_000_000)));
                    break;
                case "large-result":
                    return new(new string('a', 2_000_000));
            }

            return new("");
        }
    }

    internal sealed class Shipping(Calls calls) : IShipping
    {
        public ValueTask Stop(Order.Cancelled order) => calls.Record($"{order.Id} {order.Refund}");
    }
}
