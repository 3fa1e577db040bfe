using System.Collections.Immutable;
using Mesh.Configuration;

namespace Mesh.Membership;

/// <summary>
/// Finds voters that stay silent, so that operators are warned before another one fails. Not thread-safe; the caller supplies the time.
/// </summary>
/// <param name="voters">The voters.</param>
internal sealed class VoterWatch(Quorum voters)
{
    /// <summary>How long a voter may be silent, for example while it restarts, before it counts as missing.</summary>
    public static readonly TimeSpan MissingAfter = TimeSpan.FromMinutes(1);

    private readonly Dictionary<HostPort, string> _names = []; // of the nodes last seen at the voters' addresses
    private readonly HashSet<HostPort> _reported = [];

    /// <summary>Returns the missing voters.</summary>
    /// <param name="silent">The voters that don't answer this node.</param>
    /// <param name="view">The cluster as this node sees it.</param>
    /// <param name="returned">Those that were missing the last time, and answer again.</param>
    public ImmutableArray<MissingVoter> Judge(
        ImmutableArray<SilentVoter> silent, MeshView view, out ImmutableArray<HostPort> returned)
    {
        foreach (var member in view.Members.Where(member => voters.IndexOf(member.Address) != Quorum.None))
        {
            _names[Voters.AddressOf(member.Address)] = member.Name;
        }

        ImmutableArray<MissingVoter> missing =
        [
            .. silent
                .Select(voter => new MissingVoter(
                    voter, _names.GetValueOrDefault(voter.Address), AddressOfNode(voter.Address, view), !_reported.Contains(voter.Address)))
                .Where(voter => voter.MovedTo is not null || voter.Silent.For >= MissingAfter),
        ];
        returned = [.. _reported.Where(address => missing.All(voter => voter.Silent.Address != address))];
        _reported.ExceptWith(returned);
        _reported.UnionWith(missing.Select(voter => voter.Silent.Address));
        returned = [.. returned.Where(address => voters.IndexOf(address) != Quorum.None)]; // the others are no longer voters
        return missing;
    }

    /// <summary>Returns where the node runs now that was at a voter's address; null if it is nowhere else.</summary>
    private HostPort? AddressOfNode(HostPort voter, MeshView view) =>
        _names.TryGetValue(voter, out var name)
        && view.Members.FirstOrDefault(member => member.Name == name) is { } member
        && Voters.AddressOf(member.Address) is var address && address != voter
            ? address
            : null;
}

/// <summary>A voter that does not answer this node.</summary>
/// <param name="Address">The address of its control plane, as in the seeds.</param>
/// <param name="For">For how long; null if it has never answered.</param>
internal readonly record struct SilentVoter(HostPort Address, TimeSpan? For);

/// <summary>A voter that has been silent for long, or that has moved.</summary>
/// <param name="Silent">The voter.</param>
/// <param name="Name">The name of the node that was there; null if this node has seen none.</param>
/// <param name="MovedTo">Where that node runs now, without a vote; null if it is gone.</param>
/// <param name="IsNew">Whether it was not missing the last time.</param>
internal sealed record MissingVoter(SilentVoter Silent, string? Name, HostPort? MovedTo, bool IsNew);
