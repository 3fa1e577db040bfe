namespace Mesh.FailureDetection;

/// <summary>Reports starved thread pools, replicas that stand aside, and data ports that cannot be reached. Not thread-safe.</summary>
/// <remarks>The peers of a replica that stands aside raise the alarm too, because that replica may not answer an operator.</remarks>
internal sealed class StandAsideAlarms(IStandAsideNode node, bool isReplica)
{
    public const string StarvedKind = "thread-pool-starved";
    public const string StandsAsideKind = "stands-aside";
    public const string PortKind = "data-port-unreachable";

    /// <summary>Shorter starvation is common while a process starts, and needs no operator unless keys move.</summary>
    private static readonly TimeSpan StarvedAfter = TimeSpan.FromSeconds(3);

    /// <summary>By then, the cluster has found a dead or frozen member unreachable.</summary>
    private static readonly TimeSpan PortAfter = TimeSpan.FromSeconds(10);

    private Finding[] _raised = [];
    private ReplicaProblem _loggedCause;
    private bool _isStarved;

    public void Update(PoolHealth pool)
    {
        var cause = node.Published.Cause;
        LogStarvation(cause == ReplicaProblem.ThreadPoolStarved || pool.StarvedFor >= StarvedAfter || (_isStarved && pool.IsStarved));
        LogCause(cause);

        var (alarms, findings) = (node.Context.Alarms, Find(cause, pool).ToArray());
        foreach (var ended in _raised.ExceptBy(findings.Select(finding => (finding.Kind, finding.Node)), finding => (finding.Kind, finding.Node)))
        {
            alarms.Clear(ended.Kind, ended.Node);
        }

        foreach (var finding in findings.Except(_raised))
        {
            alarms.Raise(finding.Kind, finding.Node, finding.Text, cause: finding.Node);
        }

        _raised = findings;
    }

    private static bool IsFault(ReplicaProblem cause) => cause is not (ReplicaProblem.None or ReplicaProblem.Draining);

    private static Finding Describe(ReplicaProblem cause, string name) => cause == ReplicaProblem.ThreadPoolStarved
        ? new(StarvedKind, name, $"The thread pool of {name} is starved. {StandAsideLog.GetRemedy(cause)}")
        : new(StandsAsideKind, name, $"Other replicas serve the stored keys of {name}, because {cause.Describe()}. {StandAsideLog.GetRemedy(cause)}");

    private IEnumerable<Finding> Find(ReplicaProblem cause, PoolHealth pool)
    {
        if (_isStarved)
        {
            yield return Describe(ReplicaProblem.ThreadPoolStarved, node.Context.Name);
        }

        if (IsFault(cause) && cause != ReplicaProblem.ThreadPoolStarved)
        {
            yield return Describe(cause, node.Context.Name);
        }

        foreach (var link in node.Links)
        {
            if (link.Status.AsideBecause is var peersCause && IsFault(peersCause))
            {
                yield return Describe(peersCause, link.Member.Name);
            }

            if (!pool.IsStarved && HasBlockedPort(link))
            {
                yield return new(
                    PortKind,
                    link.Member.Name,
                    $"{node.Context.Name} reaches the control port of {link.Member.Name}, but not its data port {link.Member.DataPort}. "
                    + StandAsideLog.GetRemedy(ReplicaProblem.PortUnreachable));
            }
        }
    }

    /// <summary>A refused certificate has its own alarm.</summary>
    private bool HasBlockedPort(IStandAsideLink link) =>
        isReplica && link.IsReachable && link.UnreachedFor >= PortAfter && !node.IsInDispute(link.Member);

    private void LogStarvation(bool isStarved)
    {
        if (isStarved && !_isStarved)
        {
            node.Context.Log.ThreadPoolStarved(ThreadPool.ThreadCount, ThreadPool.PendingWorkItemCount);
        }
        else if (!isStarved && _isStarved)
        {
            node.Context.Log.ThreadPoolRecovered();
        }

        _isStarved = isStarved;
    }

    private void LogCause(ReplicaProblem cause)
    {
        if (cause != _loggedCause && IsFault(cause))
        {
            node.Context.Log.StandsAside(cause.Describe(), StandAsideLog.GetRemedy(cause));
        }
        else if (cause == ReplicaProblem.None && IsFault(_loggedCause))
        {
            var hasProblem = node.Published.Status.Problems.HasFlag(_loggedCause);
            node.Context.Log.ServesAgain(hasProblem ? "too few other replicas can take them" : "it has recovered");
        }

        _loggedCause = cause;
    }

    private sealed record Finding(string Kind, string Node, string Text);
}
