using System.Runtime;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>Returns how many methods a node's process has compiled so far, each again for every better version.</summary>
internal sealed record CountCompiled : NodeCommand
{
    internal override Task<NodeAnswer> RunAsync(IContenderNode node, CancellationToken cancellation) =>
        Task.FromResult<NodeAnswer>(new CompiledMethods(JitInfo.GetCompiledMethodCount(), JitInfo.GetCompilationTime().TotalSeconds));
}

/// <summary>The answer to <see cref="CountCompiled"/>.</summary>
/// <param name="Count">The number of methods.</param>
/// <param name="Seconds">The time that the compiler has taken; 0 in a former build that does not report it.</param>
internal sealed record CompiledMethods(long Count, double Seconds = 0) : NodeAnswer;
