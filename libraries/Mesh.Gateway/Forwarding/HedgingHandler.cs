using Mesh.Routing;

namespace Mesh.Gateway.Forwarding;

/// <summary>
/// Sends a slow safe request a second time, to another instance, and takes the first good response, so that one slow instance costs
/// its callers little. Only for upstreams that enable it, within the retry budget, and for requests without a body. Thread-safe.
/// </summary>
internal sealed class HedgingHandler(HttpMessageHandler attempts, TimeProvider clock) : DelegatingHandler(attempts)
{
    private readonly HedgeDelay _delay = new(clock);

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage message, CancellationToken cancellation)
    {
        var request = ForwardedRequest.Of(message);
        return request is { Routes.Latencies: { } latencies, Idempotent: true } && message.Content is null
                && !message.Headers.NonValidated.Contains("Upgrade")
            ? HedgedAsync(request, message, latencies, cancellation)
            : base.SendAsync(message, cancellation);
    }

    private async Task<HttpResponseMessage> HedgedAsync(
        ForwardedRequest request, HttpRequestMessage message, LatencyHistogram latencies, CancellationToken cancellation)
    {
        var began = clock.GetTimestamp();
        using var firstOne = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var first = base.SendAsync(message, firstOne.Token);
        if (!await _delay.IsDueAsync(first, latencies) || !request.TryHedge())
        {
            return await NotedAsync(first, latencies, began);
        }

        using var secondOne = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var other = request.CreateHedge();
        var second = base.SendAsync(CopyOf(message, other), secondOne.Token);
        var earlier = await Task.WhenAny(first, second);
        if (!IsGood(earlier))
        {
            await Task.WhenAny(earlier == first ? second : first); // the other may do better
        }

        // A cancelled attempt took at least this long. If it were left out, slow attempts would be forgotten and all requests sent twice.
        latencies.Record(clock.GetElapsedTime(began));
        if ((IsGood(second) && !IsGood(first))
            || (second.IsCompletedSuccessfully && first is { IsCompleted: true, IsCompletedSuccessfully: false }))
        {
            await firstOne.CancelAsync();
            await DropAsync(first);
            request.AdoptHedge(other);
            return await second;
        }

        await secondOne.CancelAsync();
        await DropAsync(second);
        other.Dispose();
        return await first;
    }

    private async Task<HttpResponseMessage> NotedAsync(Task<HttpResponseMessage> sent, LatencyHistogram latencies, long began)
    {
        var response = await sent;
        latencies.Record(clock.GetElapsedTime(began));
        return response;
    }

    private static async Task DropAsync(Task<HttpResponseMessage> unwanted)
    {
        try
        {
            (await unwanted).Dispose();
        }
        catch (Exception cut) when (cut is HttpRequestException or OperationCanceledException)
        {
            // the other response was better
        }
    }

    private static bool IsGood(Task<HttpResponseMessage> sent) =>
        sent.IsCompletedSuccessfully && ResponseMeaning.Of((int)sent.Result.StatusCode).Outcome == Outcome.Replied;

    private static HttpRequestMessage CopyOf(HttpRequestMessage message, ForwardedRequest request)
    {
        var copy = new HttpRequestMessage(message.Method, message.RequestUri)
        {
            Version = message.Version,
            VersionPolicy = message.VersionPolicy,
        };
        foreach (var header in message.Headers.NonValidated)
        {
            copy.Headers.TryAddWithoutValidation(header.Key, header.Value);
        }

        request.Attach(copy);
        return copy;
    }
}
