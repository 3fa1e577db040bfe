using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Mesh.Configuration;

namespace Mesh.Membership;

/// <summary>The voters of a cluster. Each change makes the next list. Immutable.</summary>
/// <remarks>See <c>docs/internals/decisions/0027-voters-that-change.md</c>.</remarks>
/// <param name="Number">0 for the configured seeds; one more with each change.</param>
/// <param name="Addresses">The addresses of the voters' control planes, in a fixed order; 1 to <see cref="Most"/>.</param>
internal sealed record VoterList(long Number, ImmutableArray<HostPort> Addresses)
{
    /// <summary>The most voters: a majority of them must answer each node several times in a lease's duration.</summary>
    public const int Most = 7;

    /// <summary>
    /// How far the number of a forced list is ahead of the previous one: further than any changes that the lost voters may have made since.
    /// </summary>
    private const int RecoveredAhead = 1_000;

    /// <summary>Whether the list is well-formed; for lists read from a file or from another node.</summary>
    [JsonIgnore]
    public bool IsValid => Number >= 0
        && !Addresses.IsDefault && Addresses.Length is >= 1 and <= Most && Addresses.Distinct().Count() == Addresses.Length;

    /// <summary>Returns whether a majority of the voters is among these addresses.</summary>
    public bool HasMajorityIn(IEnumerable<HostPort> addresses) =>
        Addresses.Intersect(addresses).Count() >= Voters.Majority(Addresses.Length);

    /// <summary>
    /// Whether this list may be the next one: any majority of either then shares a voter with any majority of the other, and with the
    /// voters that have fenced a node.
    /// </summary>
    public bool MayFollow(VoterList former)
    {
        var (added, removed) = (Addresses.Except(former.Addresses).Count(), former.Addresses.Except(Addresses).Count());
        return Number == former.Number + 1
            && Addresses.Length is >= 1 and <= Most
            && added + removed <= (former.MustBeNumbered ? 0 : 1);
    }

    /// <summary>Whether the same voters must become list 1 before one of them changes; see <see cref="VoterSet.Veto"/>.</summary>
    [JsonIgnore]
    public bool MustBeNumbered => Number == 0 && Addresses.Length % 2 == 0;

    /// <summary>
    /// Whether this list replaces another. Lists that were agreed on never have the same number; of two that were forced, all nodes choose
    /// the same.
    /// </summary>
    public bool IsNewerThan(VoterList other) =>
        Number != other.Number ? Number > other.Number : string.CompareOrdinal(ToString(), other.ToString()) > 0 && Number > 0;

    /// <summary>Returns the list with which one node continues alone when the majority is lost.</summary>
    public VoterList Recovered(HostPort voter) => new(Number + RecoveredAhead, [voter]);

    /// <summary>Returns the next list with these voters.</summary>
    public VoterList Next(params ImmutableArray<HostPort> addresses) => new(Number + 1, addresses);

    /// <inheritdoc/>
    public bool Equals(VoterList? other) => other is not null && Number == other.Number && Addresses.SequenceEqual(other.Addresses);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Number, Addresses.Length);

    /// <inheritdoc/>
    public override string ToString() => string.Join(", ", Addresses);
}

/// <summary>What a node publishes about the voters, once they have changed or are about to.</summary>
/// <param name="Voters">The list that it uses.</param>
/// <param name="Accepted">The number of the newest list that it has accepted, which may not be agreed on yet.</param>
internal sealed record VoterReport(VoterList Voters, long Accepted);
