namespace Mesh.Membership;

/// <summary>A Paxos ballot: a voter rejects any that is lower than the one it has promised.</summary>
/// <param name="Round">One more than any that its proposer has seen.</param>
/// <param name="Proposer">Unique to each change: the node, its incarnation, and a number. Breaks ties between equal rounds.</param>
internal readonly record struct Ballot(long Round, string Proposer) : IComparable<Ballot>
{
    /// <summary>Lower than any proposal.</summary>
    public static Ballot None { get; } = new(0, string.Empty);

    public static bool operator <(Ballot left, Ballot right) => left.CompareTo(right) < 0;

    public static bool operator >(Ballot left, Ballot right) => left.CompareTo(right) > 0;

    public static bool operator <=(Ballot left, Ballot right) => left.CompareTo(right) <= 0;

    public static bool operator >=(Ballot left, Ballot right) => left.CompareTo(right) >= 0;

    public int CompareTo(Ballot other) =>
        Round != other.Round ? Round.CompareTo(other.Round) : string.CompareOrdinal(Proposer, other.Proposer);
}

/// <summary>A proposed list of voters, with its ballot.</summary>
internal sealed record VoterProposal(Ballot Ballot, VoterList Next);
