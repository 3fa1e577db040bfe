using System.Text.Json.Serialization;

namespace Mesh.Membership;

/// <summary>What a node knows and has promised about the voters. Stored before it is sent to any other node. Immutable.</summary>
/// <remarks>
/// The acceptor's side of Paxos, once for each number: the next list is agreed on when majorities of this one and of the next have accepted
/// it in one ballot. See <see cref="VoterChange"/> for the proposer's side.
/// </remarks>
/// <param name="Voters">The list that the node uses: its number is agreed on.</param>
/// <param name="Promised">The node accepts no lower ballot for the next list.</param>
/// <param name="Accepted">The proposal for the next list that it accepted last; null for none.</param>
internal sealed record VoterRecord(VoterList Voters, Ballot Promised, VoterProposal? Accepted)
{
    /// <summary>The number of the newest list that may be agreed on because of this node.</summary>
    [JsonIgnore]
    public long AcceptedNumber => Accepted?.Next.Number ?? Voters.Number;

    public static VoterRecord Of(VoterList voters) => new(voters, Ballot.None, null);

    /// <summary>Answers a proposer. The returned record must be stored before the answer is sent.</summary>
    /// <param name="question">What the proposer asks for.</param>
    /// <param name="isSettled">Whether every lease that was granted before this node had its current list has ended.</param>
    public (VoterRecord Next, VoterVerdict Verdict) Answer(VoterQuestion question, bool isSettled)
    {
        var verdict = question.Number != Voters.Number ? VoterVerdict.OtherList
            : question.Next?.MayFollow(Voters) == false ? VoterVerdict.Refused
            : !isSettled ? VoterVerdict.TooSoon
            : question.Ballot < Promised ? VoterVerdict.Outbid
            : VoterVerdict.Agreed;
        return verdict != VoterVerdict.Agreed ? (this, verdict)
            : question.Next is { } next ? (this with { Promised = question.Ballot, Accepted = new(question.Ballot, next) }, verdict)
            : (this with { Promised = question.Ballot }, verdict);
    }

    /// <summary>Adopts a list that was agreed on, if it is newer.</summary>
    public VoterRecord Adopt(VoterList list) => list.IsNewerThan(Voters) ? Of(list) : this;
}

/// <summary>A proposer's question to a voter.</summary>
/// <param name="Number">The number of the list that the proposer uses.</param>
/// <param name="Ballot">The ballot that it wants a promise for, or in which it proposes.</param>
/// <param name="Next">The list that it proposes; null to ask for the promise.</param>
internal sealed record VoterQuestion(long Number, Ballot Ballot, VoterList? Next);

/// <summary>A voter's answer to a proposer.</summary>
internal enum VoterVerdict
{
    /// <summary>It promises, or accepts.</summary>
    Agreed,

    /// <summary>It uses another list; the one with the older list soon learns the other.</summary>
    OtherList,

    /// <summary>Leases may still be held that were granted under its previous list.</summary>
    TooSoon,

    /// <summary>It has promised a higher ballot.</summary>
    Outbid,

    /// <summary>The next list must not follow this one, or the voter can't store its answer.</summary>
    Refused,
}
