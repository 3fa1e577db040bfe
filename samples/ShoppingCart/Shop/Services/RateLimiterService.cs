using Mesh;

namespace Shop;

/// <summary>
/// Allows ten requests in ten seconds. Except in replica mode, the count is kept in memory, which saves a database write for each
/// request. If the node crashes, the count then restarts at zero, which is harmless.
/// </summary>
public sealed class RateLimiterService(IState<RateWindow> state, TimeProvider clock) : IRateLimiter
{
    private const int Limit = 10;

    private static readonly TimeSpan Length = TimeSpan.FromSeconds(10);

    public ValueTask<TimeSpan> Take(CancellationToken cancellation)
    {
        var now = clock.GetUtcNow();
        var window = state.Value.End > now ? state.Value : new RateWindow { End = now + Length };
        if (window.Taken == Limit)
        {
            return new(window.End - now);
        }

        state.Value = window with { Taken = window.Taken + 1 };
        return new(TimeSpan.Zero);
    }
}

public sealed record RateWindow
{
    public DateTimeOffset End { get; init; }

    public int Taken { get; init; }
}
