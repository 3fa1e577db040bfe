using Mesh.Primitives;

namespace Mesh.Routing;

/// <summary>
/// Tracks which members are new: routes give them a growing share of their keys, so that a cold node does not get all of them at
/// once. Not thread-safe; times are passed in.
/// </summary>
internal sealed class SlowStart
{
    private const double FirstShare = 0.1;

    private Dictionary<NodeIdentity, Seen> _up = [];

    /// <summary>Updates the set of members that are Up.</summary>
    public void Update(IEnumerable<NodeIdentity> up, NodeIdentity? self, TimeSpan now)
    {
        var before = _up;
        var members = up.ToHashSet();
        var ownAge = self is not null && before.TryGetValue(self, out var seen) ? now - seen.At : TimeSpan.Zero;
        _up = members.ToDictionary(
            member => member,
            member => before.TryGetValue(member, out var known) ? known
                : new Seen(now, member == self ? TimeSpan.Zero : ownAge));
    }

    /// <summary>The share of its keys that a member gets, 0.1 to 1; 1 when it is not new.</summary>
    /// <param name="member">The member.</param>
    /// <param name="window">How long a member is new; zero disables the slow start.</param>
    /// <param name="now">The current time.</param>
    public double ShareOf(NodeIdentity member, TimeSpan window, TimeSpan now) =>
        _up.TryGetValue(member, out var seen) && seen.ObserverWasUpFor > window && now - seen.At < window
            ? FirstShare + ((1 - FirstShare) * ((now - seen.At) / window))
            : 1;

    /// <param name="At">When this node saw the member become Up.</param>
    /// <param name="ObserverWasUpFor">
    /// How long this node itself had been Up by then: a node that has just joined can't know which members are new, and is not new to
    /// itself.
    /// </param>
    private readonly record struct Seen(TimeSpan At, TimeSpan ObserverWasUpFor);
}
