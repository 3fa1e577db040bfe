using System.Collections.Immutable;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Tests.Membership;

/// <summary>One start of a node in the <see cref="HandoverModel"/>: its view, and the keys for which it is active.</summary>
internal sealed class ModelNode(NodeIdentity self, int now, bool releaseBeforeGain)
{
    private readonly HashSet<NodeIdentity> _seenOnRing = [];

    public NodeIdentity Self { get; } = self;

    public Handover Handover { get; set; } = Handover.Of("s", self, now, releaseBeforeGain);

    /// <summary>The number of membership changes that it knows.</summary>
    public int Seen { get; set; }

    public Dictionary<NodeIdentity, HandoverModel.Status> View { get; } = [];

    /// <summary>The keys for which it is active, each with the time when this ends.</summary>
    public Dictionary<int, int> Active { get; } = [];

    public bool IsAlive { get; set; } = true;

    /// <summary>When it lost contact with all other nodes; null if it has not.</summary>
    public int? SilentSince { get; set; }

    public bool IsIdle => Active.Count == 0;

    public bool HadOnRing(NodeIdentity node) => _seenOnRing.Contains(node);

    public void FallSilent(int at, bool dies)
    {
        SilentSince ??= at;
        if (dies)
        {
            IsAlive = false;
            Active.Clear();
        }
    }

    public void Take(
        IncarnationRing ring,
        ImmutableHashSet<NodeIdentity> present,
        ImmutableHashSet<NodeIdentity> leaving,
        ulong[] keys,
        int at,
        Random random)
    {
        var before = Handover.Rings;
        Handover = Handover.WithRing(ring, present, leaving);
        _seenOnRing.UnionWith(ring.Incarnations);
        if (Handover.Rings == before)
        {
            return;
        }

        foreach (var key in Active.Keys.Where(key => Handover.OwnershipAt(keys[key]) == KeyOwnership.NotOwner))
        {
            Active[key] = Math.Min(Active[key], at + random.Next(random.Next(4) == 0 ? 3_000 : 60));
        }
    }

    /// <summary>Ends what is due to end. Some of the rest becomes idle. Often it says for which keys of others it is still active.</summary>
    public void Rest(int at, ulong[] keys, Random random)
    {
        foreach (var (key, end) in Active.ToArray())
        {
            if (end <= at || random.Next(200) == 0)
            {
                Active.Remove(key);
            }
        }

        var busy = Active.Where(key => key.Value != int.MaxValue).Select(key => keys[key.Key]).ToArray();
        if (random.Next(3) > 0 && (busy.Length == 0 || random.Next(4) == 0))
        {
            Handover = Handover.WithWorkStopped(Handover.Rings, BusyKeys.Of(busy)!);
        }
    }
}
