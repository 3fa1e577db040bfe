using System.Collections.Immutable;
using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>
/// How long ago each voter granted its last lease to silent nodes. Voters report it when a ping asks for it. Thread-safe.
/// </summary>
/// <param name="voters">The voters.</param>
/// <param name="own">Makes the grants of this node while it is a voter; null if it never is.</param>
internal sealed class SilenceTable(Quorum voters, LeaseGrantor? own)
{
    /// <summary>How long pings keep requesting reports after a call of <see cref="Ask"/>.</summary>
    private static readonly TimeSpan AskedFor = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan KeptFor = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<NodeIdentity, VoterSilence?[]> _silences = []; // by a voter's index
    private long _askedUntil = long.MinValue;

    /// <summary>Makes the next pings request reports from the voters.</summary>
    public void Ask(TimeSpan now) => Volatile.Write(ref _askedUntil, (now + AskedFor).Ticks);

    /// <summary>Whether pings request reports at this monotonic time.</summary>
    public bool IsAsking(TimeSpan now) => now.Ticks < Volatile.Read(ref _askedUntil);

    /// <summary>Records the answer of another voter.</summary>
    /// <param name="voter">The voter's index.</param>
    /// <param name="silent">The nodes that have had no grant from it recently.</param>
    /// <param name="askedAt">When the ping was sent.</param>
    /// <param name="now">When the answer was received.</param>
    public void Add(int voter, ImmutableArray<Silence> silent, TimeSpan askedAt, TimeSpan now)
    {
        lock (_gate)
        {
            foreach (var silence in silent)
            {
                if (!_silences.TryGetValue(silence.Node, out var known))
                {
                    RemoveOld(now);
                    _silences[silence.Node] = known = new VoterSilence?[voters.Now.Known.Length];
                }

                if (voter >= known.Length)
                {
                    Array.Resize(ref known, voter + 1);
                    _silences[silence.Node] = known;
                }

                if (!(known[voter]?.AskedAt >= askedAt))
                {
                    known[voter] = new VoterSilence(now - LeaseGrantor.AtLeast(silence.For), askedAt);
                }
            }
        }
    }

    /// <summary>Returns the last moment at which a node certainly had no <see cref="ReadLease"/>; null if none is known.</summary>
    /// <param name="node">The node.</param>
    /// <param name="readLease">How long that node's lease lasts.</param>
    /// <param name="now">The current monotonic time.</param>
    public TimeSpan? LastGapOf(NodeIdentity node, TimeSpan readLease, TimeSpan now)
    {
        var current = voters.Now;
        Span<VoterSilence> reports = stackalloc VoterSilence[current.Indexes.Length];
        var count = 0;
        if (current.Self != Quorum.None && own?.ReportSilenceOf(node, readLease, now) is { } silence)
        {
            reports[count++] = new VoterSilence(now - silence, now);
        }

        lock (_gate)
        {
            var known = _silences.GetValueOrDefault(node, []);
            foreach (var voter in current.Indexes)
            {
                if (voter != current.Self && voter < known.Length && known[voter] is { } other)
                {
                    reports[count++] = other;
                }
            }
        }

        return StandIn.LastGap(reports[..count], current.Veto, readLease);
    }

    private void RemoveOld(TimeSpan now)
    {
        foreach (var (node, known) in _silences)
        {
            if (!known.Any(silence => now - silence?.AskedAt < KeptFor))
            {
                _silences.Remove(node);
            }
        }
    }
}

/// <summary>How long a voter has granted no lease to a node.</summary>
/// <param name="Node">The node.</param>
/// <param name="For">The time since the last grant, on the voter's clock.</param>
internal readonly record struct Silence(NodeIdentity Node, TimeSpan For);
