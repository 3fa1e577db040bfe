namespace Mesh.Benchmarks.Scale;

/// <summary>What the nodes of one process know about their cluster.</summary>
/// <param name="Nodes">The number of nodes in the process.</param>
/// <param name="LeastUp">The lowest number of Up members that one of them sees.</param>
/// <param name="MostUp">The highest number.</param>
/// <param name="Digests">The digests of the different rings that they have.</param>
internal sealed record ViewReport(int Nodes, int LeastUp, int MostUp, ulong[] Digests);

/// <summary>The outcomes of requests.</summary>
/// <param name="Sent">How many were sent.</param>
/// <param name="Answered">How many of them were answered.</param>
internal sealed record SendReport(int Sent, int Answered);

/// <summary>The resources that one process uses.</summary>
/// <param name="ProcessorSeconds">Processor time since its start.</param>
/// <param name="ResidentBytes">Resident memory.</param>
/// <param name="Threads">Threads of the operating system.</param>
/// <param name="HeapBytes">Managed memory. It has only live objects if garbage was collected first.</param>
internal sealed record UsageReport(double ProcessorSeconds, long ResidentBytes, int Threads, long HeapBytes)
{
    /// <summary>Adds up the resources of several processes.</summary>
    internal static UsageReport SumOf(IReadOnlyCollection<UsageReport> all) => new(
        all.Sum(one => one.ProcessorSeconds),
        all.Sum(one => one.ResidentBytes),
        all.Sum(one => one.Threads),
        all.Sum(one => one.HeapBytes));
}
