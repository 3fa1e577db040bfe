using System.Globalization;
using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Mesh.TypedServices;

namespace Mesh.Client;

/// <summary>Listens to one topic key. When a connection ends, continues at another gateway after the last event that it has received.</summary>
/// <param name="connection">The gateways.</param>
/// <param name="topic">The topic.</param>
/// <param name="key">The topic key.</param>
/// <param name="options">The starting position, and the callbacks.</param>
/// <param name="timeout">How long the first connection may take. Later connections are retried without a limit.</param>
internal sealed class GatewayListener<T>(GatewayConnection connection, Topic<T> topic, string key, TopicListenOptions options, TimeSpan timeout)
{
    /// <summary>A gateway sends a heartbeat every 15 seconds.</summary>
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(40);

    private long? _after = options.After;
    private bool _hasConnected;
    private int _failures;

    public async IAsyncEnumerable<MeshEvent<T>> ReadAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var startedAt = connection.Clock.GetTimestamp();
        while (true)
        {
            var gateway = connection.Gateways.Choose();
            using var silence = new CancellationTokenSource(_hasConnected ? MaxSilence : timeout, connection.Clock);
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(silence.Token, cancellationToken);
            var (response, failure) = await ConnectAsync(gateway, linked.Token).ConfigureAwait(false);
            using (response)
            {
                if (response is not null)
                {
                    var body = await response.Content.ReadAsStreamAsync(CancellationToken.None).ConfigureAwait(false);
                    var items = SseParser.Create(new SilenceGuard(body, silence, MaxSilence), static (_, data) => data.ToArray())
                        .EnumerateAsync(linked.Token).GetAsyncEnumerator(linked.Token);
                    await using var disposal = items.ConfigureAwait(false);
                    while (await TryMoveNextAsync(items).ConfigureAwait(false))
                    {
                        if (await HandleAsync(items.Current).ConfigureAwait(false) is { } received)
                        {
                            yield return received;
                        }
                    }
                }
            }

            cancellationToken.ThrowIfCancellationRequested();

            // A URL that has worked is right. A proxy can answer with 404 or with its own page while the application is deployed.
            var mayRetry = failure.IsGatewayFailure || failure.Result.Reason == Reason.Overloaded
                || (_hasConnected && failure.Code == Attempt.NotAGateway);
            if (!mayRetry || (!_hasConnected && connection.Clock.GetElapsedTime(startedAt) >= timeout))
            {
                throw failure.ToException($"{topic.Name}/{key}/listen");
            }

            connection.OnFailed(gateway, failure.Result.Detail!);
            await Task.Delay(RetryRules.GetPause(++_failures, connection.Gateways.Count), connection.Clock, cancellationToken).ConfigureAwait(false);
        }
    }

    private static async Task<bool> TryMoveNextAsync(IAsyncEnumerator<SseItem<byte[]>> items)
    {
        try
        {
            return await items.MoveNextAsync().ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is OperationCanceledException || Attempt.IsNetworkFailure(exception))
        {
            return false;
        }
    }

    /// <summary>Returns the open response, and the failure to report when it ends. Without a response, the failure says why.</summary>
    private async Task<(HttpResponseMessage? Response, Attempt Failure)> ConnectAsync(Uri gateway, CancellationToken cancellationToken)
    {
        // Without the last slash, Uri would drop the escaped spaces at the end of a key such as "é ", and so name another key.
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(gateway, $"v1/events/{topic.Name}/{Uri.EscapeDataString(key)}/"));
        if (_after is { } after)
        {
            request.Headers.Add("Last-Event-ID", after.ToString(CultureInfo.InvariantCulture));
        }

        try
        {
            if (await connection.AuthorizeAsync(request, cancellationToken).ConfigureAwait(false) is { } invalidToken)
            {
                return (null, invalidToken);
            }

            var response = await connection.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken).ConfigureAwait(false);
            if (response.IsSuccessStatusCode && response.Content.Headers.ContentType?.MediaType == "text/event-stream")
            {
                connection.Gateways.OnAnswered(gateway);
                return (response, Attempt.Create(Outcome.Unknown, Reason.ConnectionLost, $"the event stream from {gateway} has ended."));
            }

            using (response)
            {
                return (null, await Attempt.FromResponseAsync(gateway, response, cancellationToken).ConfigureAwait(false));
            }
        }
        catch (Exception exception) when (exception is OperationCanceledException || Attempt.IsNetworkFailure(exception))
        {
            return (null, Attempt.FromException(gateway, exception));
        }
    }

    /// <summary>Returns the event of an item; null for an item that is about the stream itself.</summary>
    private async ValueTask<MeshEvent<T>?> HandleAsync(SseItem<byte[]> item)
    {
        if (!long.TryParse(item.EventId, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
        {
            return null;
        }

        if (!_hasConnected && options.OnListening is { } onListening) // a stream starts with the event "listening"
        {
            await onListening().ConfigureAwait(false);
        }

        (_after, _hasConnected) = (number, true);
        if (item.EventType == "missed" && options.OnMissed is { } onMissed)
        {
            await onMissed(JsonSerializer.Deserialize<MissedEvents>(item.Data, JsonSerializerOptions.Web)!).ConfigureAwait(false);
        }

        if (item.EventType != SseParser.EventTypeDefault)
        {
            return null;
        }

        _failures = 0;
        return topic.Read(key, new LiveEvent(number, item.Data));
    }
}
