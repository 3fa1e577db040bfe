using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Events;

/// <summary>Returns what has come to a process since its start.</summary>
internal sealed record CountEvents : NodeCommand
{
    internal override Task<NodeAnswer> RunAsync(IContenderNode node, CancellationToken cancellation) =>
        Task.FromResult<NodeAnswer>(((IEventNode)node).Tally.Read());
}

/// <summary>The answer to <see cref="CountEvents"/>.</summary>
/// <param name="Received">Events, once for each listener or subscriber that got them.</param>
/// <param name="CutOff">How often a listener got an error.</param>
internal sealed record EventCount(long Received, int CutOff) : NodeAnswer;
