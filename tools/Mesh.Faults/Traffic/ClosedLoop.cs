namespace Mesh.Faults.Traffic;

/// <summary>Callers that each wait for their answer, and a while longer, before they call again.</summary>
/// <param name="callers">How many.</param>
/// <param name="pause">How long each waits between its calls.</param>
/// <param name="call">Makes a call. It gets the caller's random numbers, which repeat with the seed, and an id of the call.</param>
internal sealed class ClosedLoop(int callers, TimeSpan pause, Func<Random, string, Task> call) : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private Task _calling = Task.CompletedTask;

    /// <summary>Begins to call.</summary>
    internal void Start(int seed) =>
        _calling = Task.WhenAll(Enumerable.Range(0, callers).Select(caller => RepeatAsync(new Random((seed * callers) + caller), $"{caller}")));

    /// <summary>Stops calling, and waits for the last answers.</summary>
    internal async Task EndAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _calling.ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        await EndAsync().ConfigureAwait(false);
        _stop.Dispose();
    }

    private async Task RepeatAsync(Random random, string caller)
    {
        for (var nth = 1; !_stop.IsCancellationRequested; nth++)
        {
            await call(random, $"{caller}-{nth}").ConfigureAwait(false);
            await Task.Delay(pause, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
