using RabbitMQ.Client;
using RabbitMQ.Client.Events;
using RabbitMQ.Client.Exceptions;

namespace Shop.Brokers;

public sealed class RabbitMqBroker(Uri address) : IBroker, IAsyncDisposable
{
    // Mesh retries a failed publication, and PaymentConsumer reconnects. The client's own recovery would compete with both.
    private readonly ConnectionFactory _factory = new() { Uri = address, AutomaticRecoveryEnabled = false };
    private readonly SemaphoreSlim _connecting = new(1);
    private IConnection? _publisherConnection;
    private IChannel? _publisherChannel;

    public async Task PublishEventAsync(string messageId, byte[] body, CancellationToken cancellationToken)
    {
        // The channel uses publisher confirms, so the call throws unless a queue has stored the message.
        var channel = await GetPublisherChannelAsync(cancellationToken);
        var properties = new BasicProperties { MessageId = messageId, Persistent = true, ContentType = "application/json" };
        try
        {
            await channel.BasicPublishAsync(exchange: "", routingKey: "events", mandatory: true, properties, body, cancellationToken);
        }
        catch (PublishException exception) when (exception.IsReturn)
        {
            // The queue has been deleted. The next attempt opens a new channel, and declares the queue again.
            await channel.AbortAsync(cancellationToken);
            throw;
        }
    }

    public async Task ConsumePaymentsAsync(MessageReceiver receiver, CancellationToken cancellationToken)
    {
        await using var connection = await _factory.CreateConnectionAsync(cancellationToken);
        await using var channel = await connection.CreateChannelAsync(cancellationToken: cancellationToken);
        var deadLetters = new Dictionary<string, object?> { ["x-dead-letter-exchange"] = "", ["x-dead-letter-routing-key"] = "rejected" };
        await EnsureQueueAsync(connection, "rejected", arguments: null, cancellationToken);
        await EnsureQueueAsync(connection, "payments", deadLetters, cancellationToken);
        await channel.BasicQosAsync(prefetchSize: 0, prefetchCount: 16, global: false, cancellationToken);

        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var consumer = new AsyncEventingBasicConsumer(channel);
        consumer.UnregisteredAsync += (_, _) => Task.FromResult(ended.TrySetException(new IOException("RabbitMQ ended the subscription.")));
        consumer.ReceivedAsync += async (_, delivery) =>
        {
            try
            {
                if (await receiver(delivery.BasicProperties.MessageId, delivery.Body, cancellationToken))
                {
                    await channel.BasicAckAsync(delivery.DeliveryTag, multiple: false, cancellationToken);
                }
                else
                {
                    await channel.BasicRejectAsync(delivery.DeliveryTag, requeue: false, cancellationToken);
                }
            }
            catch (Exception exception)
            {
                // The client would swallow the exception. Closing the channel returns the message to its queue.
                ended.TrySetException(exception);
            }
        };
        await channel.BasicConsumeAsync("payments", autoAck: false, consumer, cancellationToken);
        await ended.Task.WaitAsync(cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await ClosePublisherAsync();
        _connecting.Dispose();
    }

    private async Task<IChannel> GetPublisherChannelAsync(CancellationToken cancellationToken)
    {
        await _connecting.WaitAsync(cancellationToken);
        try
        {
            if (_publisherChannel is not { IsOpen: true })
            {
                await ClosePublisherAsync();
                _publisherConnection = await _factory.CreateConnectionAsync(cancellationToken);
                var confirms = new CreateChannelOptions(publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true);
                var channel = await _publisherConnection.CreateChannelAsync(confirms, cancellationToken);
                await EnsureQueueAsync(_publisherConnection, "events", arguments: null, cancellationToken);
                _publisherChannel = channel;
            }

            return _publisherChannel;
        }
        finally
        {
            _connecting.Release();
        }
    }

    private ValueTask ClosePublisherAsync() => _publisherConnection?.DisposeAsync() ?? default;

    // Declaring an existing queue fails if an operator has given it another type or other arguments.
    private static async Task EnsureQueueAsync(
        IConnection connection, string name, Dictionary<string, object?>? arguments, CancellationToken cancellationToken)
    {
        try
        {
            await using var probe = await connection.CreateChannelAsync(cancellationToken: cancellationToken);
            await probe.QueueDeclarePassiveAsync(name, cancellationToken);
        }
        catch (OperationInterruptedException exception) when (exception.ShutdownReason?.ReplyCode == Constants.NotFound)
        {
            // The error has closed the first channel.
            await using var channel = await connection.CreateChannelAsync(cancellationToken: cancellationToken);
            await channel.QueueDeclareAsync(
                name, durable: true, exclusive: false, autoDelete: false, arguments, cancellationToken: cancellationToken);
        }
    }
}
