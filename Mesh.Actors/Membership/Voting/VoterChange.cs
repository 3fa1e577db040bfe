using System.Collections.Immutable;
using Mesh.Configuration;

namespace Mesh.Membership;

/// <summary>A request to add a voter, to remove one, or both. Decides which list is next. Pure.</summary>
/// <param name="Add">The control plane of the node that is to vote; null for none.</param>
/// <param name="Remove">The control plane of the node that is to lose its vote; null for none.</param>
internal sealed record VoterChange(HostPort? Add, HostPort? Remove)
{
    /// <summary>Returns the next list on the way to the requested voters; null if they are reached.</summary>
    public VoterList? NextAfter(VoterList voters)
    {
        var (list, adds) = (voters.Addresses, Add is { } wanted && !voters.Addresses.Contains(wanted));
        var removes = Remove is { } unwanted && list.Contains(unwanted);
        return (!adds && !removes) || Add == Remove ? null
            : voters.MustBeNumbered ? voters.Next(list)
            // Add before removing: a longer list tolerates more failures.
            : adds && (list.Length < VoterList.Most || !removes) ? voters.Next([.. list, Add!])
            : voters.Next([.. list.Where(voter => voter != Remove)]);
    }

    /// <summary>
    /// Returns the list to propose once a majority has promised: a list that a voter has already accepted takes precedence.
    /// </summary>
    /// <param name="wanted">The list that the proposer wants.</param>
    /// <param name="accepted">What those that promised had accepted before.</param>
    public static VoterList Choose(VoterList wanted, IEnumerable<VoterProposal?> accepted) =>
        accepted.OfType<VoterProposal>().MaxBy(proposal => proposal.Ballot)?.Next ?? wanted;

    /// <summary>Whether a list is agreed on.</summary>
    /// <param name="voters">The current list.</param>
    /// <param name="next">The list that was proposed.</param>
    /// <param name="accepted">Those that have accepted it.</param>
    public static bool IsAgreed(VoterList voters, VoterList next, ImmutableArray<HostPort> accepted) =>
        voters.HasMajorityIn(accepted) && next.HasMajorityIn(accepted);
}
