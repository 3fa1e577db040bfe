using NATS.Client.Core;
using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;

namespace Shop.Drills.Support;

public sealed class NatsServer : BrokerServer
{
    public override byte[] Acknowledgment => "PUB $JS.ACK."u8.ToArray();

    public override string GetUrl(int port) => $"nats://127.0.0.1:{port}";

    public override Task<IReadOnlyList<(string Id, byte[] Body)>> ReadEventMessagesAsync() =>
        UseStreamAsync<IReadOnlyList<(string, byte[])>>(async jetStream =>
        {
            var config = new ConsumerConfig { Name = $"reader-{Guid.NewGuid():N}", FilterSubject = "shop.events" };
            var consumer = await jetStream.CreateConsumerAsync("shop", config);
            var events = new List<(string, byte[])>();
            if (consumer.Info.NumPending > 0)
            {
                await foreach (var message in consumer.FetchAsync<byte[]>(new() { MaxMsgs = (int)consumer.Info.NumPending }))
                {
                    events.Add((message.Headers!["Nats-Msg-Id"]!, message.Data!));
                }
            }

            return events;
        });

    public override Task PublishPaymentAsync(string? messageId, byte[] body) => UseStreamAsync(async jetStream =>
    {
        var response = await jetStream.PublishAsync("shop.payments", body, opts: new NatsJSPubOpts { MsgId = messageId });
        Assert.Null(response.Error);
        return true;
    });

    public override Task<long> CountPendingPaymentsAsync() => UseStreamAsync(async jetStream =>
    {
        var consumer = await jetStream.GetConsumerAsync("shop", "payments");
        return (long)consumer.Info.NumPending + consumer.Info.NumAckPending;
    });

    protected override ChildProcess Launch(string directory) => new(
        Path.Combine(directory, "nats.log"),
        ["nats-server", "--addr", "127.0.0.1", "--port", $"{Port}", "--jetstream", "--store_dir", directory]);

    /// <summary>Waits until the shop has created its stream and its consumer, and runs the action.</summary>
    private async Task<T> UseStreamAsync<T>(Func<NatsJSContext, Task<T>> action)
    {
        await using var connection = new NatsConnection(new NatsOpts { Url = GetUrl(Port) });
        var jetStream = new NatsJSContext(connection);
        await Wait.UntilAsync("the consumer exists", async () =>
        {
            try
            {
                await jetStream.GetConsumerAsync("shop", "payments");
                return true;
            }
            catch (NatsJSApiException exception) when (exception.Error.Code == 404)
            {
                return false;
            }
        });
        return await action(jetStream);
    }
}
