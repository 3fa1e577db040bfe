using System.Collections.Immutable;

namespace Mesh.Client;

/// <summary>Chooses gateways in turn, and avoids those that have failed recently. Thread-safe.</summary>
internal sealed class GatewayList(ImmutableArray<Uri> urls, TimeProvider clock)
{
    /// <summary>How long a gateway that has failed is avoided.</summary>
    public static readonly TimeSpan AvoidFor = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly TimeSpan?[] _failedAt = new TimeSpan?[urls.Length];
    private int _next;

    public int Count => urls.Length;

    /// <summary>Returns the next gateway. If all have failed recently, returns the one whose failure is the oldest.</summary>
    public Uri Choose()
    {
        lock (_lock)
        {
            var now = clock.GetElapsedTime(0);
            var oldest = _next;
            for (var offset = 0; offset < urls.Length; offset++)
            {
                var index = (_next + offset) % urls.Length;
                if (_failedAt[index] is not { } failedAt || now - failedAt >= AvoidFor)
                {
                    // Only one call tries a gateway that has failed. The others avoid it until that call succeeds.
                    _failedAt[index] = _failedAt[index] is null ? null : now;
                    _next = (index + 1) % urls.Length;
                    return urls[index];
                }

                oldest = failedAt < _failedAt[oldest] ? index : oldest;
            }

            return urls[oldest];
        }
    }

    /// <summary>Records a failure. Returns whether the gateway was working before.</summary>
    public bool OnFailed(Uri url) => Set(url, clock.GetElapsedTime(0)) is null;

    public void OnAnswered(Uri url) => Set(url, null);

    private TimeSpan? Set(Uri url, TimeSpan? failedAt)
    {
        lock (_lock)
        {
            var index = urls.IndexOf(url, 0, urls.Length, ReferenceEqualityComparer.Instance);
            (var before, _failedAt[index]) = (_failedAt[index], failedAt);
            return before;
        }
    }
}
