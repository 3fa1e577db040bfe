using Mesh.Benchmarks.Contenders;

namespace Mesh.Benchmarks.Failover;

/// <summary>A contender, its tuning, and the fault of one of its nodes.</summary>
internal sealed record FailoverCase(IContender Contender, Tuning Tuning, NodeFault Fault)
{
    /// <summary>The tuning, as text.</summary>
    internal string TuningName => Contestants.IsPeer(Contender.Name) ? $"{Tuning}".ToLowerInvariant() : "default settings";

    /// <summary>The fault, as text.</summary>
    internal string FaultName => NodeFaults.NameOf(Fault);

    public override string ToString() => $"{Contender.Name}, {TuningName}, {FaultName}";
}
