using Mesh.Faults.Networks;

namespace Mesh.Faults.Attacks;

/// <summary>A kind of attack on a port.</summary>
/// <param name="Row">The row of its scenario.</param>
/// <param name="What">What is done and how much of it, in a few words.</param>
/// <param name="Crowds">Creates the clients that attack one port; takes the network where the attack needs to break it.</param>
internal sealed record Attack(string Row, string What, Func<Target, Network?, IReadOnlyList<ClientGroup>> Crowds)
{
    /// <summary>An attack that does not break the network.</summary>
    internal Attack(string row, string what, Func<Target, IReadOnlyList<ClientGroup>> crowds)
        : this(row, what, (target, _) => crowds(target))
    {
    }

    /// <summary>Whether the attack needs a network that can drop packets.</summary>
    internal bool NeedsNetwork { get; init; }
}
