using System.Text.Json;
using Mesh;
using Shop.Orders;

namespace Shop.Brokers;

/// <summary>The message that the payment provider sends when it has collected money.</summary>
public sealed record Payment(string OrderId, decimal Amount);

/// <summary>Moves payments from the broker into the mailboxes of their orders.</summary>
public sealed partial class PaymentConsumer(IBroker broker, IMesh mesh, TimeProvider clock, ILogger<PaymentConsumer> logger)
    : BackgroundService
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                await broker.ConsumePaymentsAsync(StoreAsync, stoppingToken);
            }
            catch (Exception exception) when (!stoppingToken.IsCancellationRequested)
            {
                // The broker delivers the unacknowledged messages again.
                LogInterrupted(exception.Message);
            }

            await Task.Delay(RetryDelay, clock, stoppingToken);
        }
    }

    private async Task<bool> StoreAsync(string? messageId, ReadOnlyMemory<byte> body, CancellationToken cancellationToken)
    {
        try
        {
            var payment = JsonSerializer.Deserialize<Payment>(body.Span, JsonSerializerOptions.Web);
            if (string.IsNullOrEmpty(messageId) || payment is not { OrderId.Length: > 0, Amount: > 0 })
            {
                LogInvalid(messageId, "A payment needs a message ID, an order ID and a positive amount.");
                return false;
            }

            // Mesh stores the message unless the order has already received this ID from this queue.
            await mesh.SendAsync(
                messages => messages.To<IOrder>(payment.OrderId).Send(order => order.AddPayment(new(payment.Amount))),
                new() { MessageId = $"payments/{messageId}" },
                cancellationToken);
            return true;
        }
        catch (Exception exception) when (exception is JsonException or ArgumentException
            or MeshException { Outcome: Outcome.Refused } or MeshException { Reason: Reason.RequestIdReused })
        {
            LogInvalid(messageId, exception.Message);
            return false;
        }
    }

    [LoggerMessage(LogLevel.Warning, "Stopped consuming payments, and will try again: {Reason}")]
    private partial void LogInterrupted(string reason);

    [LoggerMessage(LogLevel.Error, "Rejected the payment message {MessageId}: {Reason}")]
    private partial void LogInvalid(string? messageId, string reason);
}
