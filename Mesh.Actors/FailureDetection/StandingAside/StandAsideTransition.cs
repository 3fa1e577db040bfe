using System.Collections.Immutable;
using Akka.Cluster;
using Mesh.Primitives;

namespace Mesh.FailureDetection;

/// <summary>The state machine of standing aside: a state, an event and an observation yield the next state and its effects. Pure.</summary>
/// <param name="Policy">Chooses the cause and the stand-ins.</param>
/// <param name="IsEnabled">See <see cref="StandAsideOptions.IsEnabled"/>.</param>
internal readonly record struct StandAsideTransition(StandAsidePolicy Policy, bool IsEnabled)
{
    public StandAsideStep Apply(StandAsideState state, StandAsideEvent occurred, StandAsideObservation observed)
    {
        var policy = Policy;
        PeerStatus[] heard = [.. observed.Peers.Where(peer => policy.Hears(peer, observed.Now))];
        var isCutOff = heard.Any(peer => peer.ReachOfThisNode == Reach.CutOff);
        var next = occurred switch
        {
            StandAsideEvent.Checked check =>
                Decide(state with { Health = state.Health.Check(check.Pool, check.Store, heard), LastCheck = check }, observed),
            StandAsideEvent.Draining drain => Decide(
                state with { Health = state.Health with { IsDraining = true }, MayDrainGiveUp = state.MayDrainGiveUp || drain.MayGiveUp }, observed),
            _ => state,
        };

        // A peer confirms each new list of held keys. A new list for each confirmation would never end.
        var publishes = occurred is not StandAsideEvent.PeerChanged
            || !observed.PeersAside.SetEquals(state.PeersAside)
            || isCutOff != observed.Published.IsCutOff;
        var status = publishes ? CreateStatus(next, isCutOff) : observed.Published;
        var unconfirmed = IsConfirmed(next.Return, observed) ? null : next.Return;
        return new(next with { PeersAside = observed.PeersAside, Return = unconfirmed })
        {
            Status = publishes ? status : null,
            ListsHeldKeys = publishes && MayHoldKeys(next, observed, isCutOff),
            ReachOfPeers = ReachReports.Create(status, heard),
            WakesRequests = status.AsideBecause != observed.Published.AsideBecause || state.Return.HasValue != unconfirmed.HasValue,

            // The peers move their own requests, because they now suspect this replica. A drain answers its requests by itself.
            ReroutesRequests = occurred is StandAsideEvent.Checked && next.Cause is not (ReplicaProblem.None or ReplicaProblem.Draining),
        };
    }

    private static ReplicaStatus CreateStatus(StandAsideState state, bool isCutOff) => new()
    {
        AsideBecause = state.Cause,
        Problems = state.Health.Problems,
        Symptoms = state.Health.Symptoms,
        Unreached = state.LastCheck.Unreached,
        IsCutOff = isCutOff,
    };

    private static bool MayHoldKeys(StandAsideState state, StandAsideObservation observed, bool isCutOff)
    {
        var cannotCommit = state.Cause == ReplicaProblem.StoreLost && state.Health.HasLongLostStore;
        var mayHaveStoodIn = isCutOff || observed.PeersAside.Count > 0 || state.PeersAside.Count > 0;
        return !cannotCommit && (state.StandsAside || mayHaveStoodIn || !observed.Published.IsOrdinary);
    }

    private static StandAsideState DecideWithoutStandIns(StandAsideState state, StandAsideObservation observed) => state.Phase switch
    {
        // The stand-ins also disappear when the cluster removes this node, which the node learns by the next check.
        StandAsidePhase.Aside => state with { Phase = StandAsidePhase.AboutToReturn },
        StandAsidePhase.AboutToReturn => state with
        {
            Phase = StandAsidePhase.Serving,
            Cause = ReplicaProblem.None,
            Services = ImmutableHashSet<string>.Empty,
            Return = new(observed.Published.Number + 1, observed.Now),
        },
        _ => state with { Phase = StandAsidePhase.Serving },
    };

    private StandAsideState Decide(StandAsideState state, StandAsideObservation observed)
    {
        // A replica that exits with a fault takes no keys back. One that drains does, so that its last calls can reach its keys.
        if (!IsEnabled || (state.LastCheck.IsExiting && state.StandsAside && state.Cause != ReplicaProblem.Draining))
        {
            return state;
        }

        var (cause, standIns) = Policy.Decide(state.Health, state.Cause, observed.Peers, observed.Now);
        var services = observed.Members
            .Where(member => member.Status == MemberStatus.Up && standIns.Contains(member.Identity))
            .SelectMany(member => member.Services)
            .ToHashSet();
        if (services.Count == 0)
        {
            return DecideWithoutStandIns(state, observed);
        }

        // A drain stops its idle keys within moments, so it can wait until the list is complete.
        var givesUp = cause != ReplicaProblem.Draining || state.StandsAside || (state.MayDrainGiveUp && observed.CanListAllKeys());
        return givesUp
            ? state with { Phase = StandAsidePhase.Aside, Cause = cause, Services = services }
            : state with { Phase = StandAsidePhase.Offering };
    }

    private bool IsConfirmed(UnconfirmedReturn? unconfirmed, StandAsideObservation observed) =>
        unconfirmed is { } last && (observed.Now - last.At >= Policy.ReportDelay || observed.Peers.All(peer => peer.Seen >= last.Status));
}

/// <summary>The result of a <see cref="StandAsideTransition"/>. The effects take place in the order of the members.</summary>
/// <param name="State">The next state, whose <see cref="StandAsideState.Services"/> are given up first.</param>
internal sealed record StandAsideStep(StandAsideState State)
{
    /// <summary>The status to publish, still without its number and held keys; null if the published status stays.</summary>
    public required ReplicaStatus? Status { get; init; }

    /// <summary>Whether the status gets the held keys. They are listed after they were given up, so no work can begin without being listed.</summary>
    public required bool ListsHeldKeys { get; init; }

    /// <inheritdoc cref="PublishedStandAside.ReachOfPeers"/>
    public required Dictionary<NodeIdentity, Reach> ReachOfPeers { get; init; }

    /// <summary>Whether the requests that wait for a route try again.</summary>
    public required bool WakesRequests { get; init; }

    /// <summary>Whether the requests that this replica has sent to itself move to the stand-ins.</summary>
    public required bool ReroutesRequests { get; init; }
}
