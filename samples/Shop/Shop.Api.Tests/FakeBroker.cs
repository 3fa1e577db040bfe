using System.Collections.Concurrent;
using System.Text.Json;
using Shop.Brokers;

namespace Shop.Tests;

/// <summary>Records the shop's events, and delivers payments to the shop's consumer.</summary>
public sealed class FakeBroker : IBroker
{
    private readonly TaskCompletionSource<MessageReceiver> _receiver = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ConcurrentQueue<ShopEvent> Events { get; } = new();

    public async Task DeliverAsync(string messageId, Payment payment) => Assert.True(await TryDeliverAsync(messageId, payment));

    /// <summary>Returns false if the consumer rejects the message.</summary>
    public async Task<bool> TryDeliverAsync(string messageId, Payment payment)
    {
        var receive = await _receiver.Task;
        return await receive(messageId, JsonSerializer.SerializeToUtf8Bytes(payment, JsonSerializerOptions.Web), default);
    }

    public Task PublishEventAsync(string messageId, byte[] body, CancellationToken cancellationToken)
    {
        Events.Enqueue(JsonSerializer.Deserialize<ShopEvent>(body, JsonSerializerOptions.Web)!);
        return Task.CompletedTask;
    }

    public Task ConsumePaymentsAsync(MessageReceiver receiver, CancellationToken cancellationToken)
    {
        _receiver.TrySetResult(receiver);
        return Task.Delay(Timeout.Infinite, cancellationToken);
    }
}
