using Mesh.FailureDetection;
using Mesh.Primitives;
using Mesh.Transport;

namespace Mesh.Routing;

/// <summary>
/// Offers a request to one node after another until one accepts it, or completes it if none can. Thread-safe.
/// </summary>
internal sealed class Dispatcher(TimeProvider clock, WaitingRequests waiting, DecisionLog decisions)
{
    private static readonly TimeSpan OwnerRecheckInterval = TimeSpan.FromMilliseconds(100);

    private RouteTable _routes = RouteTable.Empty;

    /// <summary>The current routes.</summary>
    public RouteTable Routes
    {
        get => Volatile.Read(ref _routes);
        set
        {
            decisions.Begin(value);
            Volatile.Write(ref _routes, value);
        }
    }

    /// <summary>Sends the request to the node that its policy chooses. Only for the request's owner.</summary>
    public void Dispatch(PendingRequest request) => Dispatch(request, clock.Monotonic(), known: null);

    /// <inheritdoc cref="Dispatch(PendingRequest)"/>
    /// <param name="request">The request.</param>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="known">The service's current routes, if the caller has just looked them up.</param>
    public void Dispatch(PendingRequest request, TimeSpan now, ServiceRoutes? known)
    {
        string? full = null; // the last node whose connection was full
        for (; ; now = clock.Monotonic())
        {
            if (EndsBefore(request, now))
            {
                return;
            }

            var routes = known ?? Routes.Services.GetValueOrDefault(request.Service);
            known = null;
            if (routes is null || Choose(routes, request, now) is not { Member: >= 0 } route)
            {
                request.Complete(full is null ? RequestResults.NoNodeLeft(request) : RequestResults.OutboxFull(request, full));
                return;
            }

            var peer = routes.Peers[route.Member];
            request.Attempts++;
            // The notification of a stateless service's message lasts as long as the message, and says nothing about the node's calls.
            var isNotification = request.IsPart && request.PinnedTo != NodeTag.None;
            request.BeginAttempt(isNotification ? null : routes.LoadOf(route.Member), now, route.Rule == RouteRule.RowRead);
            request.Trace?.BeginAttempt(
                peer.Name, request.Attempts, EnumNames.Of(route.Rule), RouteExplainer.Why(routes, route.Rule, request.Position));
            var before = request.Peer;
            request.Peer = peer; // before it is sent: from then on a reply may end the attempt
            var result = route.Rule == RouteRule.AwaitsOwner ? SendResult.NotConnected : peer.TrySend(request);
            if (result == SendResult.Sent)
            {
                return; // the next thread that claims it owns it
            }

            request.Peer = result == SendResult.Full ? peer : before; // a refusal names the node that had no room
            request.WithdrawAttempt(result);
            request.Attempts--;
            if (result == SendResult.Full && !request.Spills(routes))
            {
                request.Complete(RequestResults.OutboxFull(request, peer.Name));
                return;
            }

            if (result == SendResult.Dialling || routes.IsStrictFor(request.Key))
            {
                // A change of the node or of the ring wakes it earlier; this is for a change that came just before it began to wait.
                waiting.Enter(request, clock.Monotonic() + OwnerRecheckInterval, wakesOnRouteChange: true);
                return;
            }

            full = result == SendResult.Full ? peer.Name : full;
            request.AddTried(peer.Name);
        }
    }

    /// <summary>Whether the request could go to a healthy node instead of the suspect.</summary>
    public bool HasBetterThan(ICandidate suspect, PendingRequest request)
    {
        if (!Routes.Services.TryGetValue(request.Service, out var routes))
        {
            return false;
        }

        if (routes.IsStrictFor(request.Key))
        {
            return routes.IsDurable
                && routes.Choose(request.Key, request.Position, []) is { Rule: not RouteRule.AwaitsOwner } route
                && routes.Peers[route.Member] != suspect;
        }

        if (routes.Peers.Any(peer => peer == suspect) && !routes.Avoids(suspect)) // a node that left the ring is not a candidate
        {
            return false;
        }

        return HasOtherThan(suspect, request, routes);
    }

    /// <summary>
    /// Whether a retry could go to a healthy node that was not tried; the owner of a strict key may be tried again.
    /// </summary>
    public bool CanGoElsewhere(PendingRequest request) =>
        Routes.Services.TryGetValue(request.Service, out var routes)
        && (routes.IsStrictFor(request.Key) || HasOtherThan(request.Peer!, request, routes));

    private Route Choose(ServiceRoutes routes, PendingRequest request, TimeSpan now)
    {
        if (request.PinnedTo != NodeTag.None && routes.Pinned(request.Key, request.PinnedTo, request.Tried) is { } pinned)
        {
            return pinned; // no policy has decided, so there is nothing to record
        }

        if (request.MayReadRow && routes.FindRowRead(request.Position) is { } rowRead)
        {
            return rowRead;
        }

        if (!decisions.IsOn)
        {
            return routes.Choose(request.Key, request.Position, request.Tried);
        }

        var route = routes.Choose(request.Key, request.Position, request.Tried, out var snapshot);
        decisions.Record(routes, new(request.Key, request.Position, request.Attempts + 1, request.Tried), route, snapshot, now);
        return route;
    }

    private static bool HasOtherThan(ICandidate one, PendingRequest request, ServiceRoutes routes)
    {
        foreach (var peer in routes.Peers)
        {
            if (peer.Name != one.Name && !routes.Avoids(peer) && !request.Tried.Contains(peer.Name))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Completes the request if it is past its deadline or cancelled.</summary>
    private static bool EndsBefore(PendingRequest request, TimeSpan now)
    {
        if (request.Deadline <= now)
        {
            request.Complete(RequestResults.Overdue(request));
            return true;
        }

        if (request.Cancellation.IsCancellationRequested)
        {
            request.Complete(RequestResults.CancelledBefore(request));
            return true;
        }

        return false;
    }
}
