using System.Collections.Immutable;
using Akka.Cluster;
using Mesh.Identity;
using Mesh.Membership;
using Mesh.Transport;

namespace Mesh.Administration;

/// <summary>Clocks and certificates of the other members, collected while disputes are open.</summary>
/// <param name="View">The cluster when they were asked.</param>
/// <param name="Voters">The voters.</param>
/// <param name="Now">The current time by this node's clock.</param>
/// <param name="Answers">The answers of the other nodes.</param>
internal sealed record DisputeEvidence(
    MeshView View, Quorum Voters, DateTimeOffset Now, ImmutableArray<NodeAnswer<CertificatesAnswer>> Answers)
{
    /// <summary>The current time by the clocks of the other nodes that reported it.</summary>
    public ImmutableArray<DateTimeOffset> Clocks { get; } =
        [.. Answers.Select(answer => answer.Value?.Now).OfType<DateTimeOffset>()];

    /// <summary>Median of all clocks, including this node's.</summary>
    public DateTimeOffset Median => Clocks.Add(Now).Order().ElementAt(Clocks.Length / 2);

    /// <summary>Collects the facts by which one dispute is judged.</summary>
    /// <param name="dispute">The dispute.</param>
    /// <param name="peer">The other member.</param>
    /// <param name="lastedFor">How long the dispute has lasted.</param>
    /// <param name="ownValidity">Validity of this node's certificate.</param>
    /// <param name="lease">Duration of a lease.</param>
    /// <param name="joinedLast">Whether the peer was already a member when this node joined.</param>
    public DisputeFacts FactsFor(
        CertificateDispute dispute, MeshMember peer, TimeSpan lastedFor, ValidityPeriod ownValidity, TimeSpan lease, bool joinedLast) =>
        new(lastedFor, Now, Clocks, ownValidity)
        {
            Lease = lease,
            OthersSuffice = HasVoterMajority(member => member.Node != View.Self?.Node),
            SufficesWithoutPeer = HasVoterMajority(member => member.Address != dispute.Peer && member.Node != peer.Node),
            JoinedLast = joinedLast,
        };

    /// <summary>
    /// Whether the counted members include a majority of the voters, without those whose own certificate has expired.
    /// </summary>
    private bool HasVoterMajority(Func<MeshMember, bool> isCounted)
    {
        var expired = Answers
            .Where(answer => answer.Value?.Terms.Any(term => term.Use == CertificateUse.Node && term.Until < Median) == true)
            .Select(answer => answer.Node)
            .ToHashSet(StringComparer.Ordinal);
        return View.Members.Count(member =>
            member.Status == MemberStatus.Up
            && Voters.IndexOf(member.Address) != Quorum.None
            && !expired.Contains(member.Name)
            && isCounted(member)) >= Voters.Majority;
    }
}
