using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>
/// An unbroken run of a voter's grants to one node. A stand-in for a silent node relies on the voters' reports of that silence. So a voter
/// that has reported one starts a new series with its next grant, and the new number shows the node that others may have served its keys.
/// This does not depend on any clock. Thread-safe.
/// </summary>
/// <param name="number">Its number among all series of the voter's process; 1 upward.</param>
internal sealed class GrantSeries(uint number)
{
    private volatile bool _hasEnded;

    public uint Number => number;

    /// <summary>Whether a stand-in may be relying on the node's silence since the last grant.</summary>
    public bool HasEnded => _hasEnded;

    public void End() => _hasEnded = true;
}

/// <summary>Identifies a series on the node that receives the grants.</summary>
/// <param name="Voter">The incarnation of the voter that issues them.</param>
/// <param name="Number">See <see cref="GrantSeries.Number"/>.</param>
internal sealed record SeriesOfVoter(NodeIdentity Voter, uint Number);

/// <summary>A voter's answer to a ping.</summary>
/// <param name="Series">
/// The number of the series to which the grant belongs; 0 if there is no grant.
/// </param>
/// <param name="SilentFor">How long ago the last grant was, if there is none.</param>
internal readonly record struct GrantAnswer(uint Series, TimeSpan SilentFor);
