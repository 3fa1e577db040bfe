using System.Collections.Immutable;
using Mesh.Primitives;

namespace Mesh.Administration;

/// <summary>The suspicions of all nodes at one moment. Pure.</summary>
internal sealed class SuspicionReports
{
    private const string Lost = "connection-lost"; // a fact, even when a starved node reports it

    private readonly Dictionary<string, List<Accuser>> _of = new(StringComparer.Ordinal);
    private readonly Dictionary<string, double> _phis = new(StringComparer.Ordinal);

    /// <param name="facts">State of the node that builds the snapshot, including its own opinions.</param>
    /// <param name="answers">Recent answers of the other nodes, by name.</param>
    public SuspicionReports(SnapshotFacts facts, IReadOnlyDictionary<string, HistoryAnswer> answers)
    {
        foreach (var peer in facts.Peers)
        {
            var since = facts.SuspectSince.TryGetValue(peer.Node, out var moment) ? facts.Now - moment : TimeSpan.Zero;
            Add(facts.Node, peer.Node, peer.Suspicion.Phi, peer.Suspicion.IsSuspect, EnumNames.Of(peer.Suspicion.Cause), since);
        }

        foreach (var (by, answer) in answers.Where(one => one.Key != facts.Node))
        {
            foreach (var opinion in answer.Opinions.Where(opinion => opinion.Node != by))
            {
                var since = TimeSpan.FromSeconds(Math.Clamp(opinion.Seconds, 0, 1e9));
                Add(by, opinion.Node, opinion.Phi ?? double.PositiveInfinity, opinion.Suspect, opinion.Cause, since);
            }
        }

        foreach (var accusers in _of.Values)
        {
            accusers.Sort((one, other) => string.CompareOrdinal(one.By, other.By));
        }
    }

    /// <summary>Returns the nodes that suspect a node; sorted by name.</summary>
    public IReadOnlyList<Accuser> Of(string node) => _of.TryGetValue(node, out var accusers) ? accusers : [];

    /// <summary>Returns the highest phi that another node has of it; null when none has an opinion.</summary>
    public double? PhiOf(string node) => _phis.TryGetValue(node, out var phi) ? phi : null;

    /// <summary>Returns the nodes that suspect a node, with the objections to each.</summary>
    /// <param name="node">The suspected node.</param>
    /// <param name="selfOf">Returns the report of a node about itself; null when unknown.</param>
    /// <param name="cutOff">The node that builds the snapshot, if it hears no majority; otherwise null.</param>
    /// <param name="isSilent">Whether the suspected node fails to answer queries.</param>
    public ImmutableArray<Accuser> WithObjections(string node, Func<string, SelfReport?> selfOf, string? cutOff, bool isSilent)
    {
        var accusers = Of(node);
        return [.. accusers.Select(accuser => accuser.By == cutOff
            ? accuser with { But = "cannot reach a quorum, and is probably disconnected itself", IsCutOff = true }
            : accuser with { But = Objection(accuser, accusers.Count, selfOf(accuser.By), isSilent) })];
    }

    /// <summary>
    /// Why a suspicion has little weight. A starved node hears late: alone, it proves little about a
    /// node that still reports in time.
    /// </summary>
    private string? Objection(Accuser accuser, int accusers, SelfReport? self, bool isSilent) =>
        self is { Lease: { Holds: false } } ? "has no lease, and is probably disconnected itself"
        : self is { Doubt: > 1 } && accusers == 1 && !isSilent && accuser.Cause != Lost ? "is starved of CPU itself (detection timeouts "
            + $"×{self.Doubt})"
        : Of(accuser.By).Count > accusers ? $"is itself suspected by {Of(accuser.By).Count} nodes"
        : null;

    private void Add(string by, string of, double phi, bool isSuspect, string cause, TimeSpan since)
    {
        _phis[of] = _phis.TryGetValue(of, out var known) ? Math.Max(known, phi) : phi;
        if (isSuspect)
        {
            if (!_of.TryGetValue(of, out var accusers))
            {
                _of[of] = accusers = [];
            }

            accusers.Add(new(by, phi, cause, since));
        }
    }
}
