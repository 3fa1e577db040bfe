namespace Mesh.Faults.Scenarios;

/// <summary>A random fault of one node.</summary>
/// <param name="Kind">What happens to the node.</param>
/// <param name="Node">The node's number.</param>
/// <param name="Seconds">How long it lasts. The node recovers afterwards.</param>
/// <param name="Rest">Seconds until the next fault.</param>
internal sealed record RandomFault(RandomFaultKind Kind, int Node, double Seconds, double Rest)
{
    private const double Longest = 10;
    private const double LongestRest = 5;

    /// <summary>Draws the next fault for a range of nodes. Pure: the same random numbers give the same faults.</summary>
    /// <param name="random">The random numbers.</param>
    /// <param name="first">The first node that a fault may hit.</param>
    /// <param name="last">The last one.</param>
    /// <param name="hasNetwork">Whether nodes can be cut off.</param>
    internal static RandomFault Draw(Random random, int first, int last, bool hasNetwork)
    {
        var kinds = Enum.GetValues<RandomFaultKind>().Where(kind => hasNetwork || kind != RandomFaultKind.CutOff).ToArray();
        var kind = kinds[random.Next(kinds.Length)];
        var seconds = Math.Round(
            kind switch
            {
                RandomFaultKind.LongFreeze => 2 * Longest,
                RandomFaultKind.CutOff => random.NextDouble() * 2 * Longest,
                _ => random.NextDouble() * Longest,
            },
            1);
        return new(kind, random.Next(first, last + 1), seconds, Math.Round(random.NextDouble() * LongestRest, 1));
    }
}

/// <summary>What can happen to a node.</summary>
internal enum RandomFaultKind
{
    /// <summary>SIGKILL, and a restart when the time is over.</summary>
    Kill,

    /// <summary>SIGTERM, and a restart when the time is over.</summary>
    Restart,

    /// <summary>SIGSTOP, short enough for the node to stay a member.</summary>
    Freeze,

    /// <summary>SIGSTOP, long enough for the others to remove the node.</summary>
    LongFreeze,

    /// <summary>No packets pass between the node and the others.</summary>
    CutOff,
}
