using System.Collections.Concurrent;

namespace Ordering;

public interface IPaymentProvider
{
    /// <summary>Refunds the payment. A repeated call with the same key does nothing.</summary>
    Task RefundAsync(Payment payment, string idempotencyKey, CancellationToken cancellationToken);
}

/// <summary>Simulates a payment provider, which logs each refund.</summary>
public sealed partial class FakePaymentProvider(ILogger<FakePaymentProvider> logger) : IPaymentProvider
{
    private readonly ConcurrentDictionary<string, Payment> _refunds = new();

    public IReadOnlyCollection<Payment> Refunds => [.. _refunds.Values];

    public Task RefundAsync(Payment payment, string idempotencyKey, CancellationToken cancellationToken)
    {
        if (_refunds.TryAdd(idempotencyKey, payment))
        {
            LogRefund(payment.Id, payment.Cents);
        }

        return Task.CompletedTask;
    }

    [LoggerMessage(LogLevel.Information, "Refunded the payment {PaymentId} of {Cents} cents.")]
    private partial void LogRefund(string paymentId, int cents);
}
