using NATS.Client.Core;
using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;
using Shop.Brokers;
using Shop.Drills.Support;

namespace Shop.Drills;

/// <summary>Runs the sample's broker classes against streams and queues that an operator manages.</summary>
public sealed class BrokerSetupTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("shop-broker");

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    public async Task Nats_OperatorHasSetLimits_ConsumesAndKeepsThem()
    {
        await using var server = new NatsServer();
        await server.StartAsync(_directory.FullName);
        await using var connection = new NatsConnection(new NatsOpts { Url = server.GetUrl(server.Port) });
        var jetStream = new NatsJSContext(connection);
        await using (var first = new NatsBroker(new(server.GetUrl(server.Port))))
        {
            await AssertConsumesAsync(server, first, "first");
        }

        await jetStream.UpdateStreamAsync(new StreamConfig("shop", ["shop.events", "shop.payments"]) { MaxMsgs = 1_000 });
        var config = (await jetStream.GetConsumerAsync("shop", "payments")).Info.Config;
        await jetStream.CreateOrUpdateConsumerAsync("shop", config with { MaxAckPending = 77 });

        await using var restarted = new NatsBroker(new(server.GetUrl(server.Port)));
        await AssertConsumesAsync(server, restarted, "second");

        Assert.Equal(1_000, (await jetStream.GetStreamAsync("shop")).Info.Config.MaxMsgs);
        Assert.Equal(77, (await jetStream.GetConsumerAsync("shop", "payments")).Info.Config.MaxAckPending);
    }

    [Fact]
    public async Task RabbitMq_QuorumQueuesExistAndOneIsDeleted_UsesThemAndDeclaresItAgain()
    {
        await using var server = new RabbitMqServer();
        await server.StartAsync(_directory.FullName);
        var address = new Uri(server.GetUrl(server.Port));
        await using var connection = await new ConnectionFactory { Uri = address }.CreateConnectionAsync();
        await using var channel = await connection.CreateChannelAsync();
        var quorum = new Dictionary<string, object?> { ["x-queue-type"] = "quorum" };
        await channel.QueueDeclareAsync("payments", durable: true, exclusive: false, autoDelete: false, quorum);
        await channel.QueueDeclareAsync("events", durable: true, exclusive: false, autoDelete: false, quorum);
        await using var broker = new RabbitMqBroker(address);

        await AssertConsumesAsync(server, broker, "payment");
        await broker.PublishEventAsync("before", [1], default);
        await channel.QueueDeleteAsync("events");
        await Assert.ThrowsAnyAsync<PublishException>(() => broker.PublishEventAsync("after", [2], default));
        await broker.PublishEventAsync("after", [2], default);

        Assert.Equal("after", Assert.Single(await server.ReadEventMessagesAsync()).Id);
    }

    private static async Task AssertConsumesAsync(BrokerServer server, IBroker broker, string messageId)
    {
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var received = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var consuming = broker.ConsumePaymentsAsync((id, _, _) => Task.FromResult(id != messageId || received.TrySetResult()), stop.Token);

        await server.PayAsync(messageId, "order", 1);
        await await Task.WhenAny(received.Task, consuming);

        Assert.True(received.Task.IsCompleted);
        await stop.CancelAsync();
        await consuming.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
