namespace Ordering;

/// <summary>The settings in the configuration section <c>Orders</c>.</summary>
public sealed class OrderOptions
{
    /// <summary>How long an order waits for its payment. An order that is already waiting keeps its due time.</summary>
    public TimeSpan PaymentTimeout { get; set; } = TimeSpan.FromDays(3);

    /// <summary>How long an unpaid order that has failed or was cancelled still accepts a payment, which it refunds.</summary>
    public TimeSpan LatePaymentTimeout { get; set; } = TimeSpan.FromHours(1);
}
