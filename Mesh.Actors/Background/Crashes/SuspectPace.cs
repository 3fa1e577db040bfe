using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>
/// Lets suspects run only while the cluster can afford another crash (see <see cref="PaceRules"/>), and on one node at a time. Messages,
/// events, reminders, jobs and steps share this object. Thread-safe.
/// </summary>
/// <remarks>
/// A node first claims the turn, and then asks the other nodes. It withdraws if another node also claims the turn, so two nodes cannot both
/// get it. The node keeps asking while it has suspects, and so notices a further loss. Nothing is stored.
/// </remarks>
/// <param name="node">This node.</param>
/// <param name="rules">The time limits.</param>
/// <param name="cluster">The other nodes; null to let every suspect run at once.</param>
internal sealed class SuspectPace(NodeContext node, PaceRules rules, ISuspectCluster? cluster) : IDisposable
{
    /// <summary>A larger cluster can afford several crashes at a time, and its nodes would wait long for their turns.</summary>
    private const int MaxNodesThatTakeTurns = 9;

    private static readonly TimeSpan RoundInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Added to the interval for each place in the list of nodes, so that two nodes do not keep claiming at the same moment.</summary>
    private static readonly TimeSpan RoundOffset = TimeSpan.FromMilliseconds(20);

    private static readonly SuspectKind[] Kinds = Enum.GetValues<SuspectKind>();

    private readonly Lock _lock = new();
    private readonly ClusterSize _size = new(rules.MaxWait);
    private readonly UnreadyPeers _unready = new(rules);
    private readonly (int Count, TimeSpan LastBeganAt)[] _running = new (int, TimeSpan)[Kinds.Length];
    private Permission _permitted; // as of the last round
    private Permission _wanted; // since the last round
    private TimeSpan? _wantedSince; // null while no rounds run
    private bool _isAsking;
    private bool _hasTurn;
    private bool _hasListing;
    private volatile bool _isDisposed;

    /// <summary>Raised after each round. Code whose suspect still waits must ask again, or the rounds end.</summary>
    public event Action? Checked;

    private TimeSpan Now => node.RequestClock.Monotonic();

    /// <summary>Notes the size of the cluster. Must be called regularly, also while there are no suspects.</summary>
    public void Observe()
    {
        if (cluster is null)
        {
            return;
        }

        lock (_lock)
        {
            _size.Observe(cluster.Nodes.Count, cluster.HasFailedNode, Now);
            if (!_hasListing && cluster.CountEarlierNodes() is { } earlier)
            {
                _hasListing = true;
                _size.Expect(earlier, Now);
            }
        }
    }

    /// <summary>Returns whether a suspect could begin now. If not, <see cref="Checked"/> follows.</summary>
    public bool CanBegin(SuspectKind kind)
    {
        if (cluster is null)
        {
            return true;
        }

        lock (_lock)
        {
            var isAlone = PaceRules.IsAlone(kind);
            _wanted = isAlone ? _wanted with { Alone = true } : _wanted with { Together = true };
            if (_wantedSince is null)
            {
                StartRounds();
            }

            return (isAlone ? _permitted.Alone : _permitted.Together)
                && !Array.Exists(Kinds, other => PaceRules.Conflict(kind, other) && IsAtRisk(other));
        }
    }

    /// <summary>Like <see cref="CanBegin"/>, but counts the suspect as running. After a success, <see cref="End"/> must follow.</summary>
    public bool TryBegin(SuspectKind kind)
    {
        lock (_lock)
        {
            if (!CanBegin(kind))
            {
                return false;
            }

            _running[(int)kind] = (_running[(int)kind].Count + 1, Now);
            return true;
        }
    }

    /// <summary>Called when the suspect's outcome is stored.</summary>
    public void End(SuspectKind kind)
    {
        lock (_lock)
        {
            _running[(int)kind].Count--;
        }
    }

    /// <summary>Names a suspect that is about to run alone.</summary>
    /// <remarks>
    /// Logging providers write from a queue, which a crash discards. So the line is also written to standard error, where the runtime reports
    /// a stack overflow.
    /// </remarks>
    public void Announce(string suspect, string key, string service)
    {
        node.Log.SuspectRunsAlone(suspect, key, service);
        if (cluster is not null)
        {
            Console.Error.WriteLine($"Mesh: crash suspect runs alone: {suspect} for key '{key}' of service '{service}'.");
        }
    }

    /// <summary>Answers another node that wants to run suspects.</summary>
    public PaceStatus GetStatus(bool isReady)
    {
        lock (_lock)
        {
            Observe();
            return new(isReady, _isAsking || _hasTurn, (int?)_size.GetMissingFor(Now)?.TotalMilliseconds, _size.Expected);
        }
    }

    public void Dispose() => _isDisposed = true;

    private bool IsAtRisk(SuspectKind kind) =>
        _running[(int)kind] is { Count: > 0, LastBeganAt: var beganAt } && Now - beganAt < rules.GetRiskTime(kind);

    private void StartRounds()
    {
        _wantedSince = Now;
        _unready.Resume(Now);
        if (FindPeers(cluster!.Nodes).Length == 0) // a single node need not wait for a round
        {
            Decide([], [], _wanted);
        }

        WorkPool.Queue(static pace => _ = pace.RunRoundsAsync(), this, preferLocal: false);
    }

    private string[] FindPeers(IReadOnlyList<string> nodes) => nodes.Count <= MaxNodesThatTakeTurns ? [.. nodes.Where(name => name != node.Name)] : [];

    private async Task RunRoundsAsync()
    {
        while (!_isDisposed && BeginRound() is { } wanted)
        {
            var peers = FindPeers(cluster!.Nodes);
            var answers = await Task.WhenAll(peers.Select(cluster.AskAsync)).ConfigureAwait(false);
            if (Decide(peers, answers, wanted) is { } obstacle)
            {
                node.ThrottledLog.Of(obstacle).SuspectsWait(obstacle);
            }

            Checked?.Invoke();
            var place = peers.Count(name => string.CompareOrdinal(name, node.Name) < 0);
            await Task.Delay(RoundInterval + (RoundOffset * place), node.RequestClock).ConfigureAwait(false);
        }
    }

    /// <summary>Claims the turn, and returns what has been asked for since the last round. Returns null to end the rounds.</summary>
    private Permission? BeginRound()
    {
        lock (_lock)
        {
            var wanted = _wanted;
            if (wanted == default && !Array.Exists(Kinds, IsAtRisk))
            {
                (_permitted, _wantedSince, _hasTurn) = (default, null, false);
                return null;
            }

            (_wanted, _isAsking) = (default, true);
            return wanted;
        }
    }

    /// <summary>Ends a round. Returns why the waiting suspects must keep waiting; null if some may run.</summary>
    private string? Decide(string[] peers, PaceStatus?[] answers, Permission wanted)
    {
        lock (_lock)
        {
            Observe();
            var now = Now;
            var missingFor = answers.Select(answer => answer?.MissingForMilliseconds * TimeSpan.FromMilliseconds(1))
                .Append(_size.GetMissingFor(now))
                .Min();

            // A node that has joined during the round was not asked, so it does not count as ready.
            var nodes = cluster!.Nodes;
            string[] unready = [.. FindPeers(nodes).Except(peers.Where((_, index) => answers[index] is { IsReady: true }))];
            var facts = new PaceFacts(
                missingFor,
                UnreadyFor: _unready.Observe(unready, now),
                PeerClaimsTurn: !_hasTurn && answers.Any(answer => answer is { ClaimsTurn: true }),
                Waited: now - (_size.LostAt > _wantedSince ? _size.LostAt : _wantedSince)!.Value)
            {
                ReadyNodes = nodes.Count - unready.Length,
                ExpectedNodes = answers.Select(answer => answer?.ExpectedNodes ?? 0).Append(_size.Expected).Max(),
                IsLastSurvivor = _size.IsLastSurvivor,
            };
            var (together, alone) = (rules.FindObstacle(facts, isAlone: false), rules.FindObstacle(facts, isAlone: true));
            var mayRun = (wanted.Together && together is null) || (wanted.Alone && alone is null);
            _hasTurn = mayRun || Array.Exists(Kinds, IsAtRisk);
            _permitted = _hasTurn ? new(together is null, alone is null) : default;
            _isAsking = false;
            return mayRun || wanted == default ? null : together ?? alone;
        }
    }

    /// <summary>One value for the suspects that run together, and one for those that run alone.</summary>
    private readonly record struct Permission(bool Together, bool Alone);
}
