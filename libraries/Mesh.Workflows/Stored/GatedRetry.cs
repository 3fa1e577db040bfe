namespace Mesh.Workflows;

/// <summary>
/// Marks the entries that a retried method reaches only after its first operations have run again, because a semaphore or a
/// window holds their branches back. A stored format.
/// </summary>
/// <param name="From">The number of the first entry that a replay does not have to reach.</param>
/// <param name="To">The number of the last such entry.</param>
/// <param name="Failed">The numbers of the failures that run again. Each entry keeps its checkpoint until it is replaced.</param>
internal sealed record GatedRetry(long From, long To, HashSet<long> Failed)
{
    public bool Covers(long number) => number >= From && number <= To;
}
