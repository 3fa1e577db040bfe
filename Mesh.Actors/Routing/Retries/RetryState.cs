using System.Collections.Immutable;
using Mesh.Contracts;
using Mesh.FailureDetection;
using Mesh.Transport;

namespace Mesh.Routing;

/// <summary>
/// The failed attempts and waits of a request; most requests have none, and no such object. Used by the request's owner only,
/// except for what is read while the request waits.
/// </summary>
internal sealed class RetryState
{
    private ImmutableArray<IPeer> _left = [];
    private ImmutableArray<IPeer> _lost = [];

    /// <summary>
    /// The peers whose connection was lost while an attempt may have run there. Includes suspects that the request had left, if
    /// their connection turned out to be lost. Each comes once: a node that restarts is another peer.
    /// </summary>
    public IEnumerable<IPeer> Lost => _lost.Union(_left.Where(peer => peer.Suspicion.Cause == SuspicionCause.ConnectionLost));

    /// <summary>The number of these peers.</summary>
    public int Losses => Lost.Count();

    /// <summary>Attempts made after a failure.</summary>
    public int Retries { get; set; }

    /// <summary>How often an answer made the request wait.</summary>
    public int Waits { get; set; }

    /// <summary>Whether the request has waited on this node, or at its owner for more than half of its deadline.</summary>
    public bool HasWaited { get; set; }

    /// <summary>How often the method may have run without a commit, for example because another node has claimed its key.</summary>
    public int DiscardedRuns { get; set; }

    /// <summary>The reason of the latest answer that did not end the request.</summary>
    public Reason LastReason { get; set; }

    /// <summary>The node of the latest attempt; null when there was none.</summary>
    public string? Node { get; set; }

    /// <summary>
    /// The latest attempt whose handler ran and threw: it becomes the request's result if no other attempt ends better.
    /// </summary>
    public FailedAttempt? Failure { get; set; }

    /// <summary>The budget in which a retry of this request counts until the request ends.</summary>
    public RetryBudget? Budget { get; set; }

    /// <summary>While the request waits: the monotonic time at which it is sent again at the latest.</summary>
    public TimeSpan NotBefore { get; set; }

    /// <summary>While the request waits: whether a change of routes or links may end the wait early.</summary>
    public bool WakesOnRouteChange { get; set; }

    /// <summary>Records that the connection of an attempt that may have run was lost.</summary>
    public void AddLost(IPeer peer) => _lost = _lost.Add(peer);

    /// <summary>Records that an attempt that may have run was abandoned, because its node is suspect.</summary>
    public void AddAbandoned(IPeer suspect) => _left = _left.Add(suspect);
}

/// <summary>An attempt whose handler threw.</summary>
/// <param name="Node">The node that it ran on.</param>
/// <param name="Answer">The node's answer.</param>
internal sealed record FailedAttempt(string Node, AttemptReply Answer);
