using Mesh.Primitives;

namespace Mesh.Membership;

/// <content>Partial handover: only the keys for which a former owner still runs calls wait for it.</content>
internal sealed partial record Handover
{
    private BusyKeys? _withheld; // while not settled: the gained keys that former owners have not released; null if they may be any
    private NodeIdentity? _silent; // a partner that had not reported its withheld keys at the last full check

    /// <summary>Whether this node may serve keys that it was not allowed to serve before.</summary>
    public bool ServesMoreThan(Handover before) =>
        (IsSettled && (!before.IsSettled || before.Rings != Rings))
        || (!IsSettled && _withheld is not null && _withheld != before._withheld);

    /// <summary>Whether this node has released all keys except a few that it can list.</summary>
    private bool IsPartlyReleased => _busy is not null && !_hasLeft && _departed.IsEmpty;

    /// <summary>
    /// Updates the withheld keys once each partner has released all but a few. For every other key this equals a settlement, and is as
    /// permanent: see <see cref="Evaluated"/>.
    /// </summary>
    private Handover PartlyEvaluated()
    {
        if (IsSettled || Rings == 0 || (_withheld is null && !IsPartlyReleased))
        {
            return this;
        }

        if ((_silent is { } known && WithheldBy(known) is null ? known : Partners.FirstOrDefault(node => WithheldBy(node) is null))
            is { } silent)
        {
            return _silent == silent ? this : this with { _silent = silent };
        }

        var withheld = BusyKeys.Union(Partners.Select(node => WithheldBy(node)!), within: _withheld);
        return withheld.Equals(_withheld) && Term == RingTerm ? this : this with { _withheld = withheld, _silent = null, Term = RingTerm };
    }

    /// <summary>Returns the keys that a partner has not released; null if that may be any.</summary>
    private BusyKeys? WithheldBy(NodeIdentity node) =>
        !_peerStates.TryGetValue(node, out var state) || state.Digest != _ring.Digest || state.Term != RingTerm ? null
        : state.Released ? BusyKeys.None
        : state.Busy;
}
