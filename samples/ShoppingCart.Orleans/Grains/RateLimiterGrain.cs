namespace Shop;

/// <summary>Allows ten requests in ten seconds. The count is in memory, and restarts at zero if the silo crashes.</summary>
[CollectionAgeLimit(Minutes = 2)]
public sealed class RateLimiterGrain(TimeProvider clock) : Grain, IRateLimiterGrain
{
    private const int Limit = 10;

    private static readonly TimeSpan Length = TimeSpan.FromSeconds(10);

    private DateTimeOffset _end;
    private int _taken;

    public ValueTask<TimeSpan> Take(CancellationToken cancellation)
    {
        var now = clock.GetUtcNow();
        if (_end <= now)
        {
            (_end, _taken) = (now + Length, 0);
        }

        if (_taken == Limit)
        {
            return new(_end - now);
        }

        _taken++;
        return new(TimeSpan.Zero);
    }
}
