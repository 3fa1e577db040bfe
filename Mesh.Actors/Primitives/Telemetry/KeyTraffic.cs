using System.Collections.Immutable;
using Mesh.Primitives;

namespace Mesh.Telemetry;

/// <summary>Counts the requests to one service on this node, and finds its most frequent keys. Thread-safe.</summary>
/// <remarks>
/// Every request is counted. Above <see cref="MaxSamplesPerSecond"/>, only a random sample has its keys counted, each
/// weighted for the requests that were skipped.
/// </remarks>
internal sealed class KeyTraffic(TimeProvider clock)
{
    /// <summary>The approximate maximum of keys counted per second: counting one takes some hundred nanoseconds.</summary>
    public const int MaxSamplesPerSecond = 20_000;

    /// <summary>The number of keys that are tracked.</summary>
    public const int Capacity = 256;

    /// <summary>The time after which counts are halved.</summary>
    public static readonly TimeSpan HalfLife = TimeSpan.FromSeconds(20);

    private readonly Lock _gate = new();
    private readonly StripedCount _requests = new();
    private readonly BusiestKeys _busiest = new(Capacity);
    private BusiestKeys? _commitWaits; // most services have none
    private TimeSpan _agedAt = clock.Monotonic();
    private TimeSpan _spanWhenAged; // the time that the counts covered then
    private TimeSpan _sweptAt = clock.Monotonic();
    private long _requestsAtSweep;
    private int _oneOf = 1; // a power of two

    /// <summary>The number of requests so far.</summary>
    public long Requests => _requests.Sum;

    /// <summary>Counts a request.</summary>
    /// <param name="key">Its key; null for none.</param>
    public void Count(string? key)
    {
        var number = _requests.Add();
        var oneOf = Volatile.Read(ref _oneOf);
        if (key is not null && (oneOf == 1 || IsSample(number, oneOf)))
        {
            Sample(key, oneOf);
        }
    }

    /// <summary>Counts a commit that keeps other calls to its key waiting, and that they could share if the service allowed it.</summary>
    public void CountCommitWait(string key)
    {
        lock (_gate)
        {
            (_commitWaits ??= new(Capacity)).Count(key);
        }
    }

    /// <summary>Returns the most frequent keys, by falling count.</summary>
    /// <param name="count">The maximum number of keys, up to <see cref="Capacity"/>.</param>
    public BusiestOfService Top(int count)
    {
        lock (_gate)
        {
            return new(_spanWhenAged + (clock.Monotonic() - _agedAt), _busiest.Total, _busiest.Top(count))
            {
                CommitWaits = _commitWaits?.Top(Capacity) ?? [],
            };
        }
    }

    /// <summary>Ages the counts, and adapts the sampling to the rate of requests. Called every few milliseconds.</summary>
    public void Sweep(TimeSpan now)
    {
        var since = now - _sweptAt;
        if (since < TimeSpan.FromMilliseconds(40))
        {
            return; // too short to measure a rate
        }

        var requests = Requests;
        var perSecond = (requests - _requestsAtSweep) / since.TotalSeconds;
        (_sweptAt, _requestsAtSweep) = (now, requests);
        Volatile.Write(ref _oneOf, OneOf(perSecond));
        lock (_gate)
        {
            if (now - _agedAt >= HalfLife)
            {
                _spanWhenAged = (_spanWhenAged + (now - _agedAt)) / 2;
                _agedAt = now;
                _busiest.Age();
                _commitWaits?.Age();
            }
        }
    }

    /// <summary>Returns n, a power of two: at this rate, one in n requests has its key counted.</summary>
    public static int OneOf(double requestsPerSecond)
    {
        var oneOf = 1;
        while (requestsPerSecond / oneOf > MaxSamplesPerSecond)
        {
            oneOf *= 2;
        }

        return oneOf;
    }

    // Random, not every n-th: with callers that take turns, that would always sample the same key.
    private static bool IsSample(long number, int oneOf) => (SeededDraw.Number((ulong)number, 0) & (ulong)(oneOf - 1)) == 0;

    private void Sample(string key, int weight)
    {
        lock (_gate)
        {
            _busiest.Count(key, weight);
        }
    }
}

/// <summary>The most frequent keys of one service on one node.</summary>
/// <param name="Span">The time that the counts cover. Counts are halved regularly, so it is at most twice the half-life.</param>
/// <param name="Total">The requests with a key in that time.</param>
/// <param name="Keys">By falling count.</param>
internal sealed record BusiestOfService(TimeSpan Span, long Total, ImmutableArray<KeyCount> Keys)
{
    /// <summary>See <see cref="KeyTraffic.CountCommitWait"/>.</summary>
    public ImmutableArray<KeyCount> CommitWaits { get; init; } = [];
}
