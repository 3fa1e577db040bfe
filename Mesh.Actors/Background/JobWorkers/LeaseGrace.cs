namespace Mesh.Background;

/// <summary>Gives workers time to renew their leases after an outage of the store or a jump of the clock. Thread-safe.</summary>
/// <remarks>Both events end all leases at once, although their workers are alive.</remarks>
internal sealed class LeaseGrace
{
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(10);

    /// <summary>Rounds are half a second apart, and a lease has at least 20 seconds left.</summary>
    private static readonly TimeSpan MaxGap = TimeSpan.FromSeconds(15);

    private readonly Lock _lock = new();
    private DateTimeOffset? _answeredAt;
    private DateTimeOffset _limit;
    private TimeSpan? _endsAt;

    /// <summary>Called when the store has answered. Returns the time after which a lease must end to count as alive.</summary>
    public DateTimeOffset Observe(DateTimeOffset now, TimeSpan monotonic)
    {
        lock (_lock)
        {
            if (_answeredAt is { } last && now - last > MaxGap)
            {
                (_limit, _endsAt) = (monotonic < _endsAt ? _limit : last, monotonic + Duration);
            }

            _answeredAt = now;
            return monotonic < _endsAt ? _limit : now;
        }
    }
}
