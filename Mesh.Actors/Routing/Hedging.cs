using System.Collections.Concurrent;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Routing;

/// <summary>
/// Sends a slow request a second time, to another node, and takes the first good reply, so that one slow node costs its callers little.
/// Thread-safe.
/// </summary>
/// <param name="clock">Measures the duration of attempts.</param>
/// <param name="budgets">The retry budgets, which second attempts use, too.</param>
/// <param name="send">Sends one attempt.</param>
internal sealed class Hedging(
    TimeProvider clock, RetryBudgets budgets, Func<Call, CancellationToken, ValueTask<RequestResult>> send)
{
    private readonly HedgeDelay _delay = new(clock);
    private readonly ConcurrentDictionary<string, LatencyHistogram> _latencies = new(StringComparer.Ordinal);

    /// <summary>Whether a slow request is sent a second time.</summary>
    /// <remarks>Not for keyed actors: another node would answer from other state.</remarks>
    public static bool Covers(ServiceRoutes routes, in Call call) =>
        routes.Definition.Hedge && call.Idempotent && !call.IsStrict && !routes.KeepsState && call.PinnedTo == NodeTag.None;

    /// <param name="call">The request. Its payload is copied, because one attempt may still read it when the other has ended.</param>
    /// <param name="node">The node of the first attempt.</param>
    /// <param name="cancellation">The caller's token.</param>
    public async Task<RequestResult> SendAsync(Call call, string? node, CancellationToken cancellation)
    {
        call = call with { Payload = call.Payload.ToArray() };
        var latencies = _latencies.GetOrAdd(call.Service, _ => new LatencyHistogram(clock));
        var budget = budgets.Of(call.Service);
        using var attempts = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var first = MeasuredAsync(call, latencies, attempts.Token);
        if (!await _delay.IsDueAsync(first, latencies).ConfigureAwait(false) || !budget.TryTake())
        {
            return await first.ConfigureAwait(false);
        }

        call.Calls?.CountFollowUp(FollowUp.Hedge, "slow");
        try
        {
            var second = MeasuredAsync(call with { Avoid = node }, latencies, attempts.Token);
            return await BestOfAsync(first, second, attempts).ConfigureAwait(false);
        }
        finally
        {
            budget.Release();
        }
    }

    private static async Task<RequestResult> BestOfAsync(
        Task<RequestResult> first, Task<RequestResult> second, CancellationTokenSource attempts)
    {
        var earlier = await Task.WhenAny(first, second).ConfigureAwait(false);
        if (HedgePolicy.IsFinal((await earlier.ConfigureAwait(false)).Outcome))
        {
            await attempts.CancelAsync().ConfigureAwait(false); // ends the other attempt, and cancels it at its node
        }

        return HedgePolicy.Combine(await first.ConfigureAwait(false), await second.ConfigureAwait(false));
    }

    private async Task<RequestResult> MeasuredAsync(
        Call call, LatencyHistogram latencies, CancellationToken cancellation)
    {
        var began = clock.Monotonic();
        var result = await send(call, cancellation).ConfigureAwait(false);
        if (result.IsReplied || result.Reason == Reason.Cancelled)
        {
            // A cancelled attempt took at least this long. If it were left out, slow attempts would be forgotten and all requests sent
            // twice.
            latencies.Record(clock.Monotonic() - began);
        }

        return result;
    }
}
