using System.Globalization;
using System.Net.Http.Headers;
using System.Text;
using Mesh.Faults.Records;

namespace Mesh.Faults.Traffic;

/// <summary>Sends requests over HTTP, and returns their outcomes. Thread-safe.</summary>
internal sealed class Caller(LoadOptions options, Gateways gateways) : IDisposable
{
    /// <summary>How long after its deadline a request is abandoned: well after the moment that breaks the promise.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        UseProxy = false,
        UseCookies = false,
        AllowAutoRedirect = false,
        ConnectTimeout = TimeSpan.FromSeconds(2),
        MaxConnectionsPerServer = 1_024, // further requests wait, within their deadline
        PooledConnectionIdleTimeout = TimeSpan.FromSeconds(10),
    })
    { Timeout = Timeout.InfiniteTimeSpan };

    /// <summary>Sends a request. Never throws: every failure is an outcome.</summary>
    internal async Task<RequestRecord> SendAsync(PlannedRequest planned)
    {
        var began = Monotonic.Now;
        var left = options.Deadline;
        RequestRecord? unreachable = null;
        foreach (var gateway in gateways.For(planned.Turn).TakeWhile(_ => left > TimeSpan.Zero))
        {
            if (await TrySendAsync(planned, gateway, began, left).ConfigureAwait(false) is { } answered)
            {
                if (gateway.IsReady || answered.Outcome != OutcomeNames.Unreachable)
                {
                    return answered;
                }

                unreachable = answered; // it was sent to no node, so the next gateway may try in the time that is left
                left = options.Deadline - Monotonic.Duration(Monotonic.Now - began);
            }
        }

        return unreachable ?? Ended(planned, "-", began, new(OutcomeNames.Unsent, "-"));
    }

    public void Dispose() => _http.Dispose();

    /// <summary>
    /// Sends a request through one gateway. Returns null if the gateway refused the connection, so that nothing was sent.
    /// </summary>
    private async Task<RequestRecord?> TrySendAsync(PlannedRequest planned, Gateway gateway, long began, TimeSpan left)
    {
        using var patience = new CancellationTokenSource(left + Grace);
        try
        {
            using var request = RequestOf(planned, gateway, left);
            using var response = await _http.SendAsync(request, patience.Token).ConfigureAwait(false);
            var answer = await GatewayResponse.OfAsync(response, patience.Token).ConfigureAwait(false);
            return Ended(planned, gateway.Name, began, answer);
        }
        catch (Exception fault) when (HttpFaults.IsUnsent(fault))
        {
            return null;
        }
        catch (Exception fault) when (fault is HttpRequestException or IOException)
        {
            return Ended(planned, gateway.Name, began, new(OutcomeNames.GatewayLost, HttpFaults.NameOf(fault)));
        }
        catch (OperationCanceledException)
        {
            return Ended(planned, gateway.Name, began, new(OutcomeNames.None, "-"));
        }
    }

    private HttpRequestMessage RequestOf(PlannedRequest planned, Gateway gateway, TimeSpan left)
    {
        var request = new HttpRequestMessage(
            HttpMethod.Post, new Uri(gateway.Address, $"/v1/services/{planned.Service}/{planned.Key}"))
        {
            Content = new ByteArrayContent(PayloadOf(planned)),
        };
        request.Content.Headers.ContentType = new MediaTypeHeaderValue("text/plain");
        request.Headers.Add("Mesh-Idempotent", planned.Idempotent ? "true" : "false");
        request.Headers.Add("Mesh-Deadline-Ms", Math.Ceiling(left.TotalMilliseconds).ToString(CultureInfo.InvariantCulture));
        if (options.RequestIds)
        {
            request.Headers.Add("Mesh-Request-Id", $"load-{planned.Number}");
        }

        return request;
    }

    private byte[] PayloadOf(PlannedRequest planned)
    {
        var text = planned.Number.ToString(CultureInfo.InvariantCulture);
        text = options.Word.Length > 0 ? $"{text} {options.Word}" : text;
        return Encoding.ASCII.GetBytes(text.PadRight(options.PayloadBytes));
    }

    private RequestRecord Ended(PlannedRequest planned, string gateway, long began, GatewayResponse answer) => new(
        planned.Number,
        planned.Service,
        planned.Key,
        planned.Idempotent,
        gateway,
        began,
        Monotonic.Now,
        (int)options.Deadline.TotalMilliseconds,
        answer.Outcome,
        answer.Reason,
        answer.Node,
        answer.Attempts,
        answer.Reply);
}
