using Akka.Actor.Setup;

namespace Mesh.Membership;

/// <summary>Passes a node's voters to the downing provider and its lease, which Akka creates.</summary>
internal sealed class VoterSetup(Quorum voters) : Setup
{
    public Quorum Voters => voters;
}
