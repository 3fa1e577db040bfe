using System.IO.Hashing;
using System.Text;

namespace Mesh.Primitives;

/// <summary>Shortens the delay before a retry, so that work that has failed together is not retried together. Pure.</summary>
/// <remarks>
/// A configured delay never grows, so it remains an upper bound. The amount follows from names that the application chooses. The
/// random ID of a message would give another amount in each run of a test, and would reorder the failed messages of one key.
/// </remarks>
/// <param name="Percent">The largest part of a delay that is removed.</param>
internal readonly record struct RetryJitter(int Percent)
{
    public const int MaxPercent = 10;

    /// <summary>Applies <c>mesh.requests.retry.background-jitter</c>. By default, a test that moves its own clock gets exact delays.</summary>
    /// <param name="percent">The setting; null for auto.</param>
    /// <param name="clock">The application's clock.</param>
    public static RetryJitter Create(int? percent, TimeProvider clock) => new(percent ?? (clock == TimeProvider.System ? MaxPercent : 0));

    /// <summary>Returns the shortened delay. It loses whole milliseconds, which is the precision of stored times.</summary>
    /// <param name="delay">The delay without jitter.</param>
    /// <param name="service">The service.</param>
    /// <param name="key">The key.</param>
    /// <param name="name">The name of the reminder or step; empty for a message.</param>
    /// <param name="failures">The number of failures so far.</param>
    public TimeSpan Shorten(TimeSpan delay, string service, string key, string name, int failures)
    {
        var hash = XxHash3.HashToUInt64(Encoding.UTF8.GetBytes($"{service}\0{key}\0{name}"), seed: failures);
        var maxMilliseconds = (ulong)delay.TotalMilliseconds * (ulong)Percent / 100;
        return delay - TimeSpan.FromMilliseconds((long)(hash % (maxMilliseconds + 1)));
    }

    /// <summary>Lengthens a delay that work has named, because that work must not run earlier.</summary>
    public TimeSpan Lengthen(TimeSpan delay, string service, string key, string name) =>
        delay + (delay - Shorten(delay, service, key, name, failures: 0));
}
