namespace Mesh.Background;

/// <summary>Decides whether a cluster can afford that one of its nodes runs suspects, which may crash that node. Pure.</summary>
/// <param name="Wait">The value of <c>mesh.state.suspect-wait</c>.</param>
internal readonly record struct PaceRules(TimeSpan Wait)
{
    /// <summary>Longer than a usual restart.</summary>
    public static readonly TimeSpan DefaultWait = TimeSpan.FromSeconds(30);

    /// <summary>
    /// A first crash has many suspects, and usually another cause. A suspect that must run alone is probably the culprit, and the
    /// supervisor has begun to delay its restarts, so that suspect waits longer. So does the last survivor, whose crash is an outage.
    /// </summary>
    private const int AloneFactor = 4;

    /// <summary>A suspect that has run for this long is not expected to crash its node, unless it runs alone.</summary>
    public static readonly TimeSpan ProofTime = TimeSpan.FromSeconds(10);

    /// <summary>The longest wait for a lost node.</summary>
    public TimeSpan MaxWait => Wait * AloneFactor;

    public static bool IsAlone(SuspectKind kind) => kind is SuspectKind.LoneMail or SuspectKind.LoneStep;

    /// <summary>Returns whether two kinds exclude each other on a node, because a crash could park or block the wrong suspect.</summary>
    public static bool Conflict(SuspectKind first, SuspectKind second) => first != second && (IsAlone(first) || IsAlone(second));

    /// <summary>Returns for how long after its start a running suspect keeps other suspects waiting.</summary>
    public TimeSpan GetRiskTime(SuspectKind kind) => IsAlone(kind) || Wait < ProofTime ? Wait : ProofTime;

    /// <summary>Returns why suspects must wait; null if they may run.</summary>
    /// <remarks>
    /// After a first crash, suspects are nearly always harmless, so they run while at least half of the nodes are ready. After a second crash,
    /// they need all nodes. Every reason expires, except that the last survivor never runs a suspect of two crashes.
    /// </remarks>
    public string? FindObstacle(in PaceFacts facts, bool isAlone)
    {
        if (isAlone && facts.IsLastSurvivor)
        {
            return "they were running in two crashes, and all other nodes have failed";
        }

        var limit = isAlone || facts.IsLastSurvivor ? MaxWait : Wait;
        var needsNodes = isAlone || 2 * facts.ReadyNodes < facts.ExpectedNodes;
        if (needsNodes && facts.MissingFor < limit)
        {
            return "a lost node has not been replaced yet";
        }

        if (needsNodes && facts.UnreadyFor < limit)
        {
            return "another node is not ready";
        }

        return facts.PeerClaimsTurn && facts.Waited < limit + Wait ? "another node is running suspects" : null;
    }
}

/// <summary>What a node knows of its cluster when it wants to run suspects.</summary>
/// <param name="MissingFor">The time since the latest loss of a node, while the cluster is too small; otherwise null.</param>
/// <param name="UnreadyFor">The time since a member last stopped being ready or answering; null if all members are ready.</param>
/// <param name="PeerClaimsTurn">Whether another node runs suspects or asks to do so, while this node does not have the turn.</param>
/// <param name="Waited">The time since this node began to wait, or since the latest loss of a node if that is shorter.</param>
internal readonly record struct PaceFacts(TimeSpan? MissingFor, TimeSpan? UnreadyFor, bool PeerClaimsTurn, TimeSpan Waited)
{
    /// <summary>The number of ready nodes, including this node.</summary>
    public required int ReadyNodes { get; init; }

    /// <inheritdoc cref="ClusterSize.Expected"/>
    public required int ExpectedNodes { get; init; }

    /// <inheritdoc cref="ClusterSize.IsLastSurvivor"/>
    public required bool IsLastSurvivor { get; init; }
}

/// <summary>The kinds of work that may have crashed a process.</summary>
internal enum SuspectKind
{
    /// <summary>A message or a reminder that runs together with other suspects.</summary>
    Mail,

    /// <summary>A message or a reminder that one more crash parks.</summary>
    LoneMail,

    /// <summary>A step that was running in one crash.</summary>
    Step,

    /// <summary>A step that was running in several crashes.</summary>
    LoneStep,
}
