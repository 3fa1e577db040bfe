using System.Net;
using System.Threading.RateLimiting;

namespace Mesh.Gateway.Dashboard.Access;

/// <summary>Limits how often one address, and all of them together, can try to sign in, which prevents guessing. Thread-safe.</summary>
internal sealed class SignInLimits : IDisposable
{
    /// <summary>Maximum attempts of one address within <see cref="Window"/>.</summary>
    internal const int MaxPerAddress = 10;

    /// <summary>Maximum attempts of all addresses.</summary>
    internal const int MaxTotal = 100;

    /// <summary>The period in which attempts are counted.</summary>
    internal static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private readonly PartitionedRateLimiter<IPAddress> _limiter = PartitionedRateLimiter.CreateChained(
        PartitionedRateLimiter.Create<IPAddress, IPAddress>(
            address => RateLimitPartition.GetFixedWindowLimiter(address, _ => Of(MaxPerAddress))),
        PartitionedRateLimiter.Create<IPAddress, bool>(_ => RateLimitPartition.GetFixedWindowLimiter(true, _ => Of(MaxTotal))));

    /// <summary>Counts an attempt, and returns whether it is allowed.</summary>
    internal bool TryAcquire(IPAddress? address)
    {
        using var lease = _limiter.AttemptAcquire(address ?? IPAddress.None);
        return lease.IsAcquired;
    }

    /// <inheritdoc/>
    public void Dispose() => _limiter.Dispose();

    private static FixedWindowRateLimiterOptions Of(int attempts) =>
        new() { PermitLimit = attempts, Window = Window, QueueLimit = 0, AutoReplenishment = true };
}
