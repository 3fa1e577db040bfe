namespace Mesh.Faults.Scenarios;

/// <summary>A fault of the bank.</summary>
/// <param name="Kind">What happens.</param>
/// <param name="Node">The number of the node that it hits, if it hits one.</param>
/// <param name="Seconds">How long it lasts, if it lasts.</param>
/// <param name="Rest">Seconds until the next fault, once everything is back.</param>
internal sealed record BankFault(BankFaultKind Kind, int Node, double Seconds, double Rest)
{
    private const double Shortest = 0.5;
    private const double Longest = 8;
    private const double LongestRest = 4;

    /// <summary>Draws faults without end. Each kind comes once before one comes again. Pure: the same random numbers give the same faults.</summary>
    /// <param name="random">The random numbers.</param>
    /// <param name="kinds">The kinds to draw from.</param>
    /// <param name="nodes">How many nodes there are.</param>
    internal static IEnumerable<BankFault> Draw(Random random, IReadOnlyCollection<BankFaultKind> kinds, int nodes)
    {
        while (true)
        {
            BankFaultKind[] round = [.. kinds];
            random.Shuffle(round);
            foreach (var kind in round)
            {
                yield return new(kind, random.Next(nodes) + 1, Between(random, Shortest, Longest), Between(random, 0, LongestRest));
            }
        }
    }

    private static double Between(Random random, double least, double most) => Math.Round(least + (random.NextDouble() * (most - least)), 1);
}

/// <summary>What can happen to the bank.</summary>
internal enum BankFaultKind
{
    /// <summary>A node gets SIGKILL, and starts again.</summary>
    Kill,

    /// <summary>A node gets SIGKILL when the database has stored its commits, and before it hears of it.</summary>
    KillBeforeAnswers,

    /// <summary>A node gets SIGKILL while its commits are on their way to the database. They arrive when others have its accounts.</summary>
    LateCommits,

    /// <summary>A node gets SIGSTOP, and SIGCONT after a while.</summary>
    Freeze,

    /// <summary>A node gets SIGSTOP for so long that the others remove it.</summary>
    LongFreeze,

    /// <summary>All nodes are replaced, one after the other, each by SIGTERM.</summary>
    Deployment,

    /// <summary>Nothing passes between a node and the database for a while.</summary>
    CutOff,

    /// <summary>All connections to the database are cut when it has stored a reminder's commit of each node, before the node hears of it.</summary>
    CutConnections,

    /// <summary>The database is stopped and started again.</summary>
    DatabaseRestart,

    /// <summary>The database ends at once, and recovers.</summary>
    DatabaseCrash,
}
