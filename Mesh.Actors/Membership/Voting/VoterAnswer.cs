using System.Collections.Immutable;
using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>A node's answer about its voters.</summary>
/// <param name="Verdict">Its verdict on the proposer's request; <see cref="VoterVerdict.Refused"/> has a <paramref name="Fault"/>.</param>
/// <param name="Voters">The list that it uses.</param>
/// <param name="Promised">See <see cref="VoterRecord.Promised"/>.</param>
/// <param name="Accepted">See <see cref="VoterRecord.Accepted"/>.</param>
/// <param name="Fenced">The incarnations that it has fenced recently: a node that adopts its list adopts these fences, too.</param>
/// <param name="Fault">Why it can't vote, as a sentence; null if it can.</param>
internal sealed record VoterAnswer(
    VoterVerdict Verdict,
    VoterList Voters,
    Ballot Promised,
    VoterProposal? Accepted,
    ImmutableArray<FencedNode> Fenced,
    string? Fault);

/// <summary>An incarnation that never gets a lease again.</summary>
/// <param name="Name">The node's name.</param>
/// <param name="Incarnation">Differs for each start.</param>
internal sealed record FencedNode(string Name, int Incarnation)
{
    public static FencedNode Of(Fence fence) => new(fence.Node.Name, fence.Node.Incarnation);

    public NodeIdentity ToIdentity() => new(Name, Incarnation);
}
