using Mesh.Contracts;

namespace Mesh.Routing;

/// <summary>The results that requests end with. Once an attempt may have run, no result claims that none did.</summary>
internal static class RequestResults
{
    /// <summary>
    /// The result for a node's answer. If an earlier attempt ran or may have, an answer that the latest one did not run says
    /// nothing about it.
    /// </summary>
    public static RequestResult Answered(PendingRequest request, in AttemptReply answer)
    {
        var didNotRun = answer.Outcome is Outcome.Rejected or Outcome.Unreachable;
        if (didNotRun && request.MayHaveRun && !answer.IsRetryLater)
        {
            return Failed(request) ?? Of(request) with
            {
                Reason = answer.Reason,
                Detail = $"an earlier attempt may have run, but the last attempt did not run: {answer.Detail}",
            };
        }

        return Of(request) with
        {
            Outcome = didNotRun && request.MayHaveRun ? Outcome.Unknown : answer.Outcome, // "retry later" keeps its code and its delay
            Reason = answer.Reason,
            Payload = answer.Payload,
            Detail = answer.Detail,
            RetryAfter = answer.RetryAfter > TimeSpan.Zero ? answer.RetryAfter : null,
        };
    }

    public static RequestResult ConnectionLost(PendingRequest request, string cause) => Of(request) with
    {
        Reason = Reason.ConnectionLost,
        Detail = $"the connection to {request.Peer?.Name} was lost while the request was in flight: {cause}. The request may have run."
            + (request.Retry?.Losses < RetryPolicy.MaxLosses
                ? ""
                : $" The connections to two nodes were lost while running this request, so it will not be retried."),
    };

    /// <summary>The deadline passed while the request was at a node, or waited on this one.</summary>
    public static RequestResult DeadlineExceeded(PendingRequest request) => request.Peer is not WaitingRequests
        ? Of(request) with
        {
            Reason = Reason.DeadlineExceeded,
            Detail = $"{request.Peer?.Name} did not reply before the deadline. The request may have run.",
        }
        : request.MayHaveRun ? Overdue(request) : WaitExpired(request);

    /// <summary>The deadline passed before the request was sent again, or at all.</summary>
    public static RequestResult Overdue(PendingRequest request)
    {
        if (request.MayHaveRun)
        {
            return Failed(request) ?? Of(request) with
            {
                Reason = Reason.DeadlineExceeded,
                Detail = "the deadline passed before the request could be retried. An earlier attempt may have run.",
            };
        }

        return request.Peer is WaitingRequests ? WaitExpired(request) : Of(request) with
        {
            Outcome = Outcome.Rejected,
            Reason = Reason.Expired,
            Detail = "the deadline passed before the request was sent. The request did not run.",
        };
    }

    /// <summary>The caller cancelled, or this node stopped, while the request was at a node, or waited on this one.</summary>
    public static RequestResult Cancelled(PendingRequest request, string who = "the caller canceled the request") =>
        request.Peer is WaitingRequests
            ? CancelledBefore(request, who)
            : Of(request) with { Reason = Reason.Cancelled, Detail = $"{who} while the request was in flight. The request may have run." };

    /// <summary>The caller cancelled before the request was sent again, or at all.</summary>
    public static RequestResult CancelledBefore(PendingRequest request, string who = "the caller canceled the request") =>
        Of(request) with
        {
            Outcome = request.MayHaveRun ? Outcome.Unknown : Outcome.Rejected,
            Reason = Reason.Cancelled,
            Detail = request.MayHaveRun
                ? $"{who}. An earlier attempt may have run."
                : $"{who} before any node accepted the request. The request did not run.",
        };

    public static RequestResult Stopped(PendingRequest request) => Cancelled(request, "this node stopped");

    /// <summary>The request waited on this node, which is out of its cluster for good.</summary>
    public static RequestResult Removed(PendingRequest request) => request.MayHaveRun
        ? Failed(request) ?? Stopped(request)
        : Unreachable(
            request,
            Reason.NoCandidate,
            "this node has been removed from the cluster and is shutting down. Send the request to another node.");

    public static RequestResult NoNodeLeft(PendingRequest request) => Failed(request) ?? Of(request) with
    {
        Outcome = request.MayHaveRun ? Outcome.Unknown
            : WasOverloaded(request) ? Outcome.Rejected
            : Outcome.Unreachable,
        Reason = request.MayHaveRun ? Reason.ConnectionLost
            : WasOverloaded(request) ? Reason.Overloaded
            : Reason.NoCandidate,
        Detail = request.Tried.Length == 0
            ? $"no node offers the service '{request.Service}' anymore. Start a node that offers the service, and retry."
            : $"no other node is available for the service '{request.Service}'. Nodes tried: {string.Join(", ", request.Tried)}."
                + (request is { Retry.LastReason: Reason.Draining, Metadata.Chain: not null }
                    ? " The service has stopped for a shutdown. To do this work after the restart, send a message with IMessages."
                    : ""),
        RetryAfter = !request.MayHaveRun && WasOverloaded(request) ? RetryAfter : null,
    };

    public static RequestResult OutboxFull(PendingRequest request, string peer) => Failed(request) ?? Of(request) with
    {
        Outcome = request.MayHaveRun ? Outcome.Unknown : Outcome.Rejected,
        Reason = Reason.Overloaded,
        Detail = $"the send buffer of the connection to {peer} is full (mesh.links.max-outbox). Retry later.",
        RetryAfter = RetryAfter,
    };

    public static RequestResult NotRepeatable(string service) => new()
    {
        Outcome = Outcome.Unknown,
        Reason = Reason.NotRepeatable,
        Detail = $"an earlier attempt may have run, and the request is not repeated because '{service}' has no stored state and is not "
            + "idempotent.",
    };

    public static RequestResult TooManyInFlight(int limit) => new()
    {
        Outcome = Outcome.Rejected,
        Reason = Reason.Overloaded,
        Detail = $"this node already has {limit} requests in flight (mesh.requests.max-in-flight). Retry later.",
        RetryAfter = RetryAfter,
    };

    public static RequestResult Resetting { get; } = new()
    {
        Outcome = Outcome.Rejected,
        Reason = Reason.Draining,
        Detail = "a test is resetting this node. Await the reset, and do not run tests that share a node in parallel.",
    };

    /// <summary>A node that is starting or stopping knows no services, which says nothing about those of the cluster.</summary>
    public static RequestResult NotInCluster { get; } = new()
    {
        Outcome = Outcome.Unreachable,
        Reason = Reason.NoCandidate,
        Detail = "this node is not a member of a cluster, because it is starting or stopping. Retry later, or use another node.",
    };

    /// <summary>A request that has waited for the start of its node.</summary>
    public static RequestResult NotStarted { get; } = new()
    {
        Outcome = Outcome.Unreachable,
        Reason = Reason.NoCandidate,
        Detail = "this node has not joined a cluster yet: it was still starting at the deadline. "
            + "Await IMeshState.WaitUntilReadyAsync() before the call, for example in ExecuteAsync of a BackgroundService. "
            + "Do not call Mesh from StartAsync of a hosted service that was registered before AddMesh, because the host starts the node "
            + "only after that method has completed.",
    };

    /// <summary>The result of a request that was cancelled while it waited for the start of its node.</summary>
    public static RequestResult CancelledAtStart { get; } = new()
    {
        Outcome = Outcome.Rejected,
        Reason = Reason.Cancelled,
        Detail = "the caller canceled the request while this node was starting. The request did not run.",
    };

    /// <summary>Nodes that offer the service start or stop, or this node does: callers should ask again.</summary>
    public static RequestResult NotOfferedNow(string service) => new()
    {
        Outcome = Outcome.Unreachable,
        Reason = Reason.NoCandidate,
        Detail = $"no node offers the service '{service}' at the moment, because nodes are starting or stopping. Retry later.",
    };

    public static RequestResult Poisonous(string requestId) => new()
    {
        Outcome = Outcome.Rejected,
        Reason = Reason.Poisonous,
        Detail = $"{RetryPolicy.MaxLosses} connections were lost within {PoisonRequestTracker.Window.TotalSeconds} s while running request "
            + $"ID {requestId}. The request may have crashed those nodes, so it is not sent again. Check the logs of those nodes.",
    };

    private static TimeSpan RetryAfter => TimeSpan.FromSeconds(1);

    private static bool WasOverloaded(PendingRequest request) => request.Retry?.LastReason == Reason.Overloaded;

    /// <summary>The request did not run anywhere; the reason is what it waited for.</summary>
    private static RequestResult WaitExpired(PendingRequest request) => request.Retry?.LastReason switch
    {
        Reason.Moved => Unreachable(
            request, Reason.Moved, "the key is moving to another node, and the move did not finish before the deadline. Retry later."),
        Reason.NoLease => Unreachable(
            request,
            Reason.NoLease,
            "the key's owner had no lease, because it could not reach a quorum (a majority of the voters). "
            + "Check the voters and the network, and retry."),
        Reason.Overloaded => Of(request) with
        {
            Outcome = Outcome.Rejected,
            Reason = Reason.Overloaded,
            Detail = "the nodes that received the request were overloaded until the deadline. Retry later.",
            RetryAfter = RetryAfter,
        },
        _ => Unreachable(
            request,
            Reason.NoCandidate,
            "the key's owner was suspect, disconnected or leaving until the deadline, and no other node is allowed to serve the key. "
            + "Retry later."),
    };

    private static RequestResult Unreachable(PendingRequest request, Reason reason, string detail) =>
        Of(request) with { Outcome = Outcome.Unreachable, Reason = reason, Detail = detail };

    /// <summary>
    /// The result of the attempt whose handler ran and threw, if there was one: the most that is known of the request.
    /// </summary>
    private static RequestResult? Failed(PendingRequest request) => request.Retry?.Failure is { } failure
        ? Of(request) with
        {
            Outcome = failure.Answer.Outcome,
            Reason = failure.Answer.Reason,
            Detail = failure.Answer.Detail,
            Node = failure.Node,
        }
        : null;

    /// <summary>The weakest claim, which callers make more specific.</summary>
    private static RequestResult Of(PendingRequest request) => new()
    {
        Outcome = Outcome.Unknown,
        Node = request.Peer is WaitingRequests ? request.Retry?.Node : request.Peer?.Name,
        Attempts = request.Attempts,
    };
}
