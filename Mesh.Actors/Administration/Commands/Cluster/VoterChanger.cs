using System.Collections.Immutable;
using Mesh.Configuration;
using Mesh.Membership;

namespace Mesh.Administration;

/// <summary>Proposes other voters to the present ones: the proposer's side of <see cref="VoterRecord"/>. For one change.</summary>
/// <param name="register">This node's register.</param>
/// <param name="view">Returns the present members.</param>
/// <param name="queries">Reaches the voters.</param>
internal sealed class VoterChanger(VoterRegister register, Func<MeshView> view, INodeQueryClient queries)
{
    private readonly string _proposer = register.NewProposer();
    private long _round;

    /// <summary>Tries to have the next list agreed on; one that was begun before goes first.</summary>
    /// <param name="wanted">The list.</param>
    /// <param name="cancellation">Ends the wait for answers.</param>
    /// <returns>Why it was not agreed on yet, as a sentence; null if one was, and this node uses it.</returns>
    public async Task<string?> TryAsync(VoterList wanted, CancellationToken cancellation)
    {
        var voters = register.Voters;
        var ballot = new Ballot(++_round, _proposer);
        var promises = await AskAsync([.. voters.Addresses.Union(wanted.Addresses)], new(voters.Number, ballot, Next: null), cancellation)
            .ConfigureAwait(false);
        if (!voters.HasMajorityIn(Agreed(promises)))
        {
            return Why(promises);
        }

        var next = VoterChange.Choose(
            wanted,
            promises.Where(one => one.Answer?.Verdict == VoterVerdict.Agreed && voters.Addresses.Contains(one.Voter)).Select(one => one.Answer!.Accepted));

        // A list that a voter has accepted goes before all later ones, so one that can't be agreed on is not proposed.
        if (next == wanted && !wanted.HasMajorityIn(Agreed(promises)))
        {
            var isLost = promises.Any(vote => vote.Answer is null && voters.Addresses.Contains(vote.Voter));
            return $"Cannot change the voters to {wanted}. "
                + $"{Why(promises)}{(isLost ? " Remove or replace a lost voter first." : string.Empty)}";
        }

        var answers = await AskAsync([.. voters.Addresses.Union(next.Addresses)], new(voters.Number, ballot, next), cancellation).ConfigureAwait(false);
        if (!VoterChange.IsAgreed(voters, next, Agreed(answers)))
        {
            return Why(answers);
        }

        register.Adopt(
            next,
            [.. answers.Where(one => one.Answer?.Verdict == VoterVerdict.Agreed).SelectMany(one => one.Answer!.Fenced).Distinct().Select(one => one.ToIdentity())]);
        return null;
    }

    private static ImmutableArray<HostPort> Agreed(IEnumerable<Vote> votes) =>
        [.. votes.Where(vote => vote.Answer?.Verdict == VoterVerdict.Agreed).Select(vote => vote.Voter)];

    private static string Why(IEnumerable<Vote> votes) => "A quorum (a majority of the voters) did not agree: "
        + string.Join("; ", votes.Where(vote => vote.Answer?.Verdict != VoterVerdict.Agreed).Select(vote => $"{vote.Name} {vote.Answer?.Verdict switch
        {
            null => "does not answer",
            VoterVerdict.OtherList => "has a different voter list",
            VoterVerdict.TooSoon => "is waiting for the leases of the previous voter list to expire",
            VoterVerdict.Outbid => "is taking part in another change",
            _ => vote.Answer.Fault ?? "refuses",
        }}"))
        + ".";

    private async Task<Vote[]> AskAsync(ImmutableArray<HostPort> voters, VoterQuestion question, CancellationToken cancellation)
    {
        var members = view().Members;
        var votes = await Task.WhenAll(voters.Select(async voter =>
        {
            var name = members.FirstOrDefault(member => Voters.AddressOf(member.Address) == voter)?.Name;
            var answer = name is null
                ? null
                : (await queries.AskAsync(name, NodeQueryKinds.Voters, new VoterQuery(question), cancellation).ConfigureAwait(false)).Value;
            return new Vote(voter, name ?? voter.ToString(), answer);
        })).ConfigureAwait(false);
        _round = Math.Max(_round, votes.Max(vote => vote.Answer?.Promised.Round ?? 0));
        return votes;
    }

    private sealed record Vote(HostPort Voter, string Name, VoterAnswer? Answer);
}
