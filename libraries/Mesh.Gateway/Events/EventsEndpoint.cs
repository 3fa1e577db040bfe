using System.Buffers;
using System.Net.ServerSentEvents;
using Mesh.Administration;
using Mesh.Gateway.Access;
using Mesh.Gateway.Http;
using Mesh.Identity;
using Mesh.Primitives;

namespace Mesh.Gateway.Events;

/// <summary><c>GET /v1/events</c>: snapshots and events of the cluster, as server-sent events.</summary>
/// <remarks>
/// A client that reads slowly misses snapshots, but no happening as long as this node remembers it: what a client gets depends on
/// what it was sent before.
/// </remarks>
internal static class EventsEndpoint
{
    internal const string Path = "/v1/events";

    // An older snapshot was made for others, before this stream began.
    private static readonly TimeSpan MaxSnapshotAge = TimeSpan.FromSeconds(2);

    internal static void Map(IEndpointRouteBuilder app) => app.MapGet(Path, (RequestDelegate)AnswerAsync)
        .WithMetadata(GatewayPolicies.Read, NoConcurrencyLimit.Instance);

    private static async Task AnswerAsync(HttpContext context)
    {
        var types = EventTypes.Read(context.Request.Query["types"], out var fault);
        if (fault is not null)
        {
            await ProblemResponse.WriteAsync(context, new GatewayFault(StatusCodes.Status400BadRequest, "invalid-query", fault));
            return;
        }

        var streams = context.RequestServices.GetRequiredService<EventStreams>();
        if (!streams.OfCluster.TryEnter())
        {
            await streams.OfCluster.RefuseAsync(context);
            return;
        }

        try
        {
            using var end = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, streams.Ending);
            var feed = new EventFeed(types, context.Request.Headers[EventResponse.LastEventId].FirstOrDefault());
            await StreamAsync(context, feed, end.Token);
        }
        catch (OperationCanceledException)
        {
            // the client has disconnected, or this node is stopping
        }
        finally
        {
            streams.OfCluster.Leave();
        }
    }

    private static async Task StreamAsync(HttpContext context, EventFeed feed, CancellationToken end)
    {
        var (response, permit) = (context.Response, new StreamPermit(context, new(AccessScope.Read)));
        var clock = context.RequestServices.GetRequiredService<TimeProvider>();
        EventResponse.SetHeaders(context);
        await response.Body.FlushAsync(end); // opens the stream for the client, even if no event follows for a while
        var wroteAt = clock.Monotonic();
        await foreach (var snapshot in context.RequestServices.GetRequiredService<IClusterSnapshotSource>().WatchAsync(end))
        {
            if (!permit.Holds)
            {
                return;
            }

            var events = clock.GetUtcNow() - snapshot.At > MaxSnapshotAge ? [] : feed.Of(snapshot);
            if (events.Count > 0)
            {
                await SseFormatter.WriteAsync(events.ToAsyncEnumerable(), response.Body, Write, end);
            }
            else if (clock.Monotonic() - wroteAt >= EventResponse.Heartbeat)
            {
                await response.Body.WriteAsync(EventResponse.NothingNew, end);
            }
            else
            {
                continue;
            }

            await response.Body.FlushAsync(end);
            wroteAt = clock.Monotonic();
        }
    }

    private static void Write(SseItem<byte[]> item, IBufferWriter<byte> writer) => writer.Write(item.Data);
}
