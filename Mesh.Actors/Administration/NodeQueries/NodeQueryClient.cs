using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Mesh.Membership;

namespace Mesh.Administration;

/// <summary>Queries other nodes over the control plane, and this node directly.</summary>
internal sealed class NodeQueryClient(ActorSystem system, IMeshState state, NodeQueryHandler handler) : INodeQueryClient
{
    /// <inheritdoc/>
    public ImmutableArray<string> Nodes =>
    [
        .. state.View.Members.Where(CanBeAsked).Select(member => member.Name)
            .Append(state.NodeName) // also while it is in no cluster
            .Distinct(StringComparer.Ordinal)
            .Order(StringComparer.Ordinal),
    ];

    /// <inheritdoc/>
    public async Task<NodeAnswer> AskAsync(string node, NodeQuery query, CancellationToken cancellation)
    {
        if (node == state.NodeName)
        {
            return await AskHereAsync(query, cancellation).ConfigureAwait(false);
        }

        if (state.View.Members.FirstOrDefault(member => member.Name == node && CanBeAsked(member)) is not { } member)
        {
            return NodeAnswer.None(node); // it has left meanwhile
        }

        try
        {
            var actor = system.ActorSelection($"{member.Address}/user/mesh/{NodeQueryActor.Name}");
            var answer = await actor.Ask<NodeQueryAnswer>(query, query.Timeout, cancellation).ConfigureAwait(false);
            return new(node, answer.End, answer.Body);
        }
        catch (AskTimeoutException)
        {
            return NodeAnswer.None(node);
        }
    }

    private async Task<NodeAnswer> AskHereAsync(NodeQuery query, CancellationToken cancellation)
    {
        try
        {
            var answer = await NodeQueryHandler.StartAsync(query, () => handler.Answer(query, cancellation), cancellation).ConfigureAwait(false);
            return new(state.NodeName, answer.End, answer.Body);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return NodeAnswer.None(state.NodeName);
        }
    }

    private static bool CanBeAsked(MeshMember member) => member.Status is MemberStatus.Up or MemberStatus.WeaklyUp or MemberStatus.Leaving;
}
