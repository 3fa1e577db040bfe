using Mesh.Configuration;
using Mesh.Membership;
using Mesh.Transport;

namespace Mesh.Routing;

/// <summary>Repeats recorded decisions: the same rules make the same choice, others the one they would have made. Pure.</summary>
/// <remarks>
/// The recorded state covers all members, even those that the original policy did not look at, because other rules may. Where the
/// loads of two nodes were compared, the node preferred then is preferred again.
/// </remarks>
internal sealed class DecisionReplay
{
    private readonly DecisionEpoch _epoch;
    private readonly Ring _ring;
    private readonly IPeer[] _peers;
    private readonly IRoutePolicy _keyed;
    private readonly IRoutePolicy _keyless;
    private readonly RouteConditions _conditions;

    /// <param name="epoch">The routes that the decisions were made with.</param>
    /// <param name="other">The settings to decide by; null for the original ones.</param>
    /// <param name="otherPointsPerWeight">The points per weight of the ring to decide by; 0 for the original.</param>
    public DecisionReplay(DecisionEpoch epoch, ServiceDefinition? other = null, int otherPointsPerWeight = 0)
    {
        _epoch = epoch;
        _ring = Ring.Build(epoch.Members, otherPointsPerWeight == 0 ? epoch.PointsPerWeight : otherPointsPerWeight);
        _peers = [.. epoch.Members.Select(member => new UnreachablePeer(member.Name))];
        _keyed = RoutePolicies.Named(other?.Policy ?? epoch.Policy);
        _keyless = RoutePolicies.Named(other?.KeylessPolicy ?? epoch.KeylessPolicy);
        _conditions = new RouteConditions { Shares = epoch.Shares, Seed = epoch.Seed };
    }

    /// <summary>
    /// Whether the record holds everything that the choice depends on: it holds the state of 64 members, and not who stands in for a strict
    /// key's owner.
    /// </summary>
    public bool CanReplay(in Decision decision) =>
        decision.Rule != RouteRule.StandIn
        && (_peers.Length <= CandidateSnapshot.MaxMembers || (decision.Flags & DecisionFlags.UsedPeerState) == 0);

    /// <summary>Whether the rules go by loads, and the record has none, because its own rules did not.</summary>
    public bool LacksLoadsFor(in Decision decision) => (decision.Flags & DecisionFlags.Keyed) != 0
        ? !_epoch.Strict && _keyed.NeedsInFlight && !RoutePolicies.Named(_epoch.Policy).NeedsInFlight
        : _keyless.NeedsInFlight && !RoutePolicies.Named(_epoch.KeylessPolicy).NeedsInFlight;

    /// <summary>Repeats the choice.</summary>
    public Route Choose(in Decision decision)
    {
        var isKeyed = (decision.Flags & DecisionFlags.Keyed) != 0;
        if (isKeyed && _epoch.Strict)
        {
            return new Route(_ring.OwnerAt(decision.Position), decision.Rule); // the node is the same whether or not the request waits
        }

        var snapshot = new CandidateSnapshot
        {
            Barred = decision.Barred,
            Doubted = decision.Doubted,
            Full = decision.Full,
            Preferred = decision.Rule == RouteRule.LessLoaded ? decision.Member : -1,
        };
        var tried = decision.Tried;
        string[] names = tried == 0
            ? []
            : [.. _epoch.Members.Where((_, member) => CandidateSnapshot.Has(tried, member)).Select(member => member.Name)];
        var query = new RouteQuery(_ring, _peers, decision.Position, names, conditions: _conditions)
        {
            Snapshot = new ReadOnlySpan<CandidateSnapshot>(in snapshot),
        };
        return (isKeyed ? _keyed : _keyless).Choose(query);
    }
}
