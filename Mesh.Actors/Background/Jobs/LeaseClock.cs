using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>The time of the database, by which every node writes and checks the leases of jobs. Thread-safe.</summary>
/// <remarks>A test cluster, a store without a server, and a node with <c>lease-clock = node</c> use the node's own clock.</remarks>
internal sealed class LeaseClock(NodeContext node, StoreConnection connection, KeySettings settings)
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(10);

    /// <summary>A lease has at least 20 seconds left, so an error of this size is harmless.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(2);

    private volatile Reading? _last;

    /// <summary>The time by the last reading.</summary>
    public DateTimeOffset Now => Clock.GetUtcNow() + (_last?.Offset ?? TimeSpan.Zero);

    /// <summary>Whether <see cref="Now"/> needs no new reading.</summary>
    public bool IsKnown =>
        !settings.UsesDatabaseClock || !connection.Store.BackgroundJobs.Tables.HasClock || node.Tracker is not null || IsCurrent(_last);

    private TimeProvider Clock => node.RequestClock;

    /// <summary>Returns the time. Asks the database if the last reading is old, or if the node's clock has jumped since.</summary>
    /// <exception cref="StoreUnavailableException">The token was canceled before the store had answered.</exception>
    public async ValueTask<DateTimeOffset> ReadAsync(CancellationToken cancellationToken)
    {
        var tables = connection.Store.BackgroundJobs.Tables;
        if (!IsKnown)
        {
            _last = await connection.Store.BackgroundJobs.RunAsync(_ => MeasureAsync(), cancellationToken).ConfigureAwait(false);
        }

        return Now;

        async Task<Reading?> MeasureAsync()
        {
            var startedAt = Clock.Monotonic();
            var time = await tables.ReadClockAsync().ConfigureAwait(false);
            var (now, monotonic) = (Clock.GetUtcNow(), Clock.Monotonic());

            // The reading is too early by the time that its answer has taken, so a slow answer does not replace an earlier reading.
            return monotonic - startedAt > Tolerance && _last is { } last ? last : new(time - now, now, monotonic);
        }
    }

    private bool IsCurrent(Reading? reading) => reading is not null && Clock.Monotonic() - reading.Monotonic is var age
        && age < MaxAge && (Clock.GetUtcNow() - reading.NodeTime - age).Duration() < Tolerance;

    private sealed record Reading(TimeSpan Offset, DateTimeOffset NodeTime, TimeSpan Monotonic);
}
