using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Telemetry;
using Mesh.TypedServices;

namespace Mesh.Routing;

/// <summary>A call that the delegate of a routed message has made, after the outgoing filters.</summary>
internal readonly record struct RouteRequest(string Key, ReadOnlyMemory<byte> Payload, RequestOptions Options);

/// <summary>Sends the calls of one route, and repeats each call as <see cref="RouteRetryRules"/> allows. Thread-safe.</summary>
/// <param name="mesh">Makes the attempts.</param>
/// <param name="queues">The queues of the route's service, which are paused when the node stops.</param>
/// <param name="router">Knows whether a node offers the service.</param>
/// <param name="node">The node's clock and log.</param>
[SuppressMessage("Reliability", "CA1001", Justification = "The semaphore has no wait handle, so there is nothing to free.")]
internal sealed class RouteSender(ProxyMesh mesh, KeyQueues queues, RequestRouter router, NodeContext node)
{
    private static readonly TimeSpan DefaultPause = TimeSpan.FromMilliseconds(500);

    /// <summary>A retry has one of these places for its pause and its attempt, which limits the load during an outage.</summary>
    private readonly SemaphoreSlim _retryPlaces = new(KeyQueues.MaxRunning);

    private long _repeated;
    private int _reading;

    public ProxyMesh Mesh => mesh;

    /// <summary>Returns whether the node is stopping. The stop reports what becomes of the messages, so a wait then needs no warning.</summary>
    public Func<bool> IsStopping { get; init; } = static () => false;

    /// <summary>The number of attempts that have failed, and were to be repeated.</summary>
    public long Repeated => Interlocked.Read(ref _repeated);

    /// <summary>The routes of the service when a node last offered it; null before the first call.</summary>
    public ServiceRoutes? LastOffered { get; private set; }

    /// <summary>The number of read-only calls that have begun, and have no result yet.</summary>
    public int Reading => Volatile.Read(ref _reading);

    /// <summary>Returns the final result of a call; null if the node stops, and the call has certainly had no effect.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<RequestResult?> SendAsync(RouteRequest request, CancellationToken cancellationToken)
    {
        var (clock, attempts) = (node.RequestClock, new RouteAttempts());
        var options = request.Options with { Route = attempts };
        TimeSpan? unknownSince = options.Attempts?.Id is null ? null : clock.Monotonic(); // an outgoing filter repeats the call
        var result = RequestResults.NotInCluster;
        var (isSetAside, reads) = (false, options.IsReadOnly ? 1 : 0);
        Interlocked.Add(ref _reading, reads);
        try
        {
            while (unknownSince is null ? !queues.IsPaused : clock.Monotonic() - unknownSince < RouteRetryRules.MaxUnknownTime)
            {
                var routesChanged = router.RoutesChanged;
                var isFinal = router.Start.ExitDescription is not null || cancellationToken.IsCancellationRequested || options.PinnedTo != NodeTag.None;
                var offered = FindOffered();
                if (offered is not null || isFinal)
                {
                    // Only a store recognizes a request ID on every node.
                    options = offered is { IsDurable: true } && !options.IsReadOnly ? options with { Attempts = options.Attempts ?? new() } : options;
                    options.Attempts?.WereAllRejected = unknownSince is null;
                    var startedAt = clock.Monotonic();
                    result = await mesh.SendAsync(queues.Service, request.Key, request.Payload, options, cancellationToken).ConfigureAwait(false);
                    var isIdempotent = options.Idempotent ?? offered is { IsDurable: true } or { Definition.Idempotent: true };
                    if (isFinal || !RouteRetryRules.MayRepeat(result, isIdempotent) || RouteRetryRules.IsCausedByMessage(result, attempts))
                    {
                        return unknownSince is null ? result : WithUnknownAttempt(result);
                    }

                    unknownSince ??= result.Outcome == Outcome.Unknown ? startedAt : null;
                    Interlocked.Increment(ref _repeated);
                    if (!IsStopping())
                    {
                        node.ThrottledLog.Of(queues.Service).RoutedCallRepeated(request.Key, queues.Service, result.Outcome, result.Reason, result.Detail);
                    }

                    if (isSetAside)
                    {
                        _retryPlaces.Release(); // the retries take turns
                    }

                    isSetAside = isSetAside || queues.TrySetAside(request.Key);
                    if (isSetAside)
                    {
                        await _retryPlaces.WaitAsync(CancellationToken.None).ConfigureAwait(false);
                    }
                }

                await routesChanged.WaitAsync(result.RetryAfter ?? DefaultPause, clock, cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            return unknownSince is null ? null : WithUnknownAttempt(result);
        }
        finally
        {
            Interlocked.Add(ref _reading, -reads);
            if (isSetAside)
            {
                _retryPlaces.Release();
            }
        }
    }

    /// <summary>Sends no further call that has certainly had no effect, and ends the pauses between attempts.</summary>
    public void Pause()
    {
        queues.Pause();
        router.SignalRoutesChanged();
    }

    /// <summary>Ends the attempts that wait on this node for an owner, so that <see cref="SendAsync"/> sees the pause.</summary>
    public void CancelWaiting() => router.CancelWaiting(service => service == queues.Service);

    /// <summary>That the last attempt did not run says nothing about an earlier attempt.</summary>
    private static RequestResult WithUnknownAttempt(in RequestResult result) =>
        result.Outcome is Outcome.Rejected or Outcome.Unreachable ? result with { Outcome = Outcome.Unknown } : result;

    private ServiceRoutes? FindOffered()
    {
        var routes = router.Routes;
        if (routes.Services.TryGetValue(queues.Service, out var offered))
        {
            return LastOffered = offered;
        }

        if (routes.IsInCluster && !routes.MaySoonOffer(queues.Service) && !IsStopping())
        {
            node.ThrottledLog.Of(queues.Service).RouteWaitsForService(queues.Service);
        }

        return null;
    }
}
