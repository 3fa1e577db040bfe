namespace Mesh.Routing;

/// <summary>
/// Waits until an attempt has taken longer than 95 % of those before it: then a second one is worth sending. Thread-safe.
/// </summary>
internal sealed class HedgeDelay(TimeProvider clock)
{
    private const double Share = 0.95;

    /// <summary>Whether a second attempt is due; false if the first one ends in time, or if too few were measured.</summary>
    public async Task<bool> IsDueAsync(Task first, LatencyHistogram latencies)
    {
        if (latencies.Quantile(Share) is not { } usual)
        {
            return false;
        }

        using var waited = new CancellationTokenSource();
        var ended = await Task.WhenAny(first, Task.Delay(usual, clock, waited.Token)).ConfigureAwait(false);
        await waited.CancelAsync().ConfigureAwait(false);
        return ended != first;
    }
}
