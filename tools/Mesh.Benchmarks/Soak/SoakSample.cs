using Mesh.Benchmarks.ClosedLoop;

namespace Mesh.Benchmarks.Soak;

/// <summary>One interval of a soak test. Sizes are from the end of the interval.</summary>
/// <param name="Figures">The interval's requests.</param>
/// <param name="ResidentBytes">The mean resident memory of the nodes in which no garbage collection is forced.</param>
/// <param name="LiveBytes">The heap of the last node after a full garbage collection.</param>
/// <param name="Tables">The size of the tables.</param>
internal sealed record SoakSample(LoopFigures Figures, double ResidentBytes, long LiveBytes, TableSizes Tables);

/// <summary>The size of Mesh's tables, including their indexes and dead rows.</summary>
internal sealed record TableSizes(long StateBytes, long ReplyBytes, long MessageBytes, long OtherBytes, long WaitingMessages);
