using NATS.Client.Core;
using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;

namespace Shop.Brokers;

public sealed class NatsBroker(Uri address) : IBroker, IAsyncDisposable
{
    private readonly NatsJSContext _jetStream = new(new NatsConnection(new NatsOpts { Url = address.ToString() }));

    public async Task PublishEventAsync(string messageId, byte[] body, CancellationToken cancellationToken)
    {
        var options = new NatsJSPubOpts { MsgId = messageId };
        var response = await _jetStream.PublishAsync("shop.events", body, opts: options, cancellationToken: cancellationToken);

        // Do not call EnsureSuccess. It also throws for a duplicate, which means that an earlier attempt has succeeded.
        if (response.Error is not null)
        {
            throw new NatsJSApiException(response.Error);
        }
    }

    public async Task ConsumePaymentsAsync(MessageReceiver receiver, CancellationToken cancellationToken)
    {
        await EnsureStreamAsync(cancellationToken);
        var consumer = await EnsureConsumerAsync(cancellationToken);

        await foreach (var message in consumer.ConsumeAsync<byte[]>(opts: new() { MaxMsgs = 16 }, cancellationToken: cancellationToken))
        {
            if (await receiver(message.Headers?["Nats-Msg-Id"], message.Data, cancellationToken))
            {
                await message.AckAsync(cancellationToken: cancellationToken);
            }
            else
            {
                await message.AckTerminateAsync(cancellationToken: cancellationToken);
            }
        }
    }

    public ValueTask DisposeAsync() => _jetStream.Connection.DisposeAsync();

    // Creating an existing stream fails if an operator has changed its limits.
    private async Task EnsureStreamAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _jetStream.GetStreamAsync("shop", cancellationToken: cancellationToken);
        }
        catch (NatsJSApiException exception) when (exception.Error.Code == 404)
        {
            // The stream holds both subjects. Until it exists, publishing fails, and Mesh retries.
            await _jetStream.CreateStreamAsync(new StreamConfig("shop", ["shop.events", "shop.payments"]), cancellationToken);
        }
    }

    // Updating an existing consumer would undo an operator's settings.
    private async Task<INatsJSConsumer> EnsureConsumerAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await _jetStream.GetConsumerAsync("shop", "payments", cancellationToken);
        }
        catch (NatsJSApiException exception) when (exception.Error.Code == 404)
        {
            var config = new ConsumerConfig("payments") { FilterSubject = "shop.payments", AckWait = TimeSpan.FromSeconds(10) };
            return await _jetStream.CreateOrUpdateConsumerAsync("shop", config, cancellationToken);
        }
    }
}
