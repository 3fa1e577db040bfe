using Akka.Cluster;
using Mesh.Background;
using Mesh.Membership;
using Mesh.Storage;

namespace Mesh.Administration;

/// <summary>Gives <see cref="SuspectPace"/> the members, the node table and the answers of other nodes.</summary>
/// <param name="node">This node.</param>
/// <param name="getQueries">Returns the client, which exists only once the actor system runs.</param>
internal sealed class SuspectCluster(ManagedNode node, Func<INodeQueryClient> getQueries) : ISuspectCluster
{
    /// <inheritdoc/>
    public IReadOnlyList<string> Nodes => [.. Members.Where(member => !HasFailed(member)).Select(member => member.Name).Distinct()];

    /// <inheritdoc/>
    public bool HasFailedNode => Members.Any(HasFailed);

    private IEnumerable<MeshMember> Members =>
        node.State.View.Members.Where(member => member.Status == MemberStatus.Up && member.StoredServices.Any());

    /// <inheritdoc/>
    /// <remarks>A crashed replica leaves its row for a minute, so the count is right even if all replicas have crashed.</remarks>
    public int? CountEarlierNodes() => node.Directory?.Current is { } listing
        ? listing.Replicas
            .Where(row => row.Id != listing.Self.Id && row is { Cluster: not null, Services.Count: > 0 } && row.Age < NodeRow.ExpiresAfter)
            .DistinctBy(row => row.Address)
            .Count()
        : null;

    /// <inheritdoc/>
    public async Task<PaceStatus?> AskAsync(string peer)
    {
        try
        {
            var answer = await getQueries().AskAsync(peer, NodeQueryKinds.Suspects, Nothing.Instance, CancellationToken.None)
                .ConfigureAwait(false);
            return answer.Value;
        }
        catch (Exception) // this node may be stopping, and the rounds must not end with an exception
        {
            return null;
        }
    }

    private bool HasFailed(MeshMember member) => !member.Reachable || node.Links.IsLost(member);
}
