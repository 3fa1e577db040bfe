using System.Collections.Frozen;
using Akka.Cluster;
using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Membership;

namespace Mesh.Background;

/// <summary>Knows which topics are transient. Thread-safe.</summary>
/// <remarks>
/// A node publishes a topic as it has declared it, so another node cannot weaken its guarantees. Listeners follow the transient topic if
/// any member has declared it, because a gateway knows only the topic's name.
/// </remarks>
/// <param name="declared">The topics that this node has declared.</param>
/// <param name="getView">Returns the members of the cluster.</param>
internal sealed class TransientTopics(IEnumerable<string> declared, Func<MeshView> getView)
{
    private readonly FrozenSet<string> _declared = declared.ToFrozenSet();
    private volatile Snapshot? _snapshot;

    public MeshView View => getView();

    /// <summary>The topics that this node or another member has declared.</summary>
    public FrozenSet<string> InCluster
    {
        get
        {
            var view = getView();
            if (_snapshot is not { } snapshot || !ReferenceEquals(snapshot.View, view))
            {
                _snapshot = snapshot = new(view, _declared.Concat(view.Members.SelectMany(GetDeclaredTopics)).ToFrozenSet());
            }

            return snapshot.Topics;
        }
    }

    /// <summary>Returns the topics of the members that have been removed between two views without leaving gracefully.</summary>
    public static HashSet<string> FindTopicsOfLostMembers(MeshView before, MeshView after) =>
    [
        .. before.Members.ExceptBy(after.Members.Select(member => member.Node), member => member.Node)
            .Where(member => member is not ({ Status: MemberStatus.Exiting } or { Status: MemberStatus.Leaving, Reachable: true }))
            .SelectMany(GetDeclaredTopics),
    ];

    public bool IsDeclared(string topic) => _declared.Contains(topic);

    /// <summary>Returns the name of the node that the ring assigns a topic key to; null if no node holds transient topics.</summary>
    public string? FindOwner(string topicKey) =>
        getView().Services.GetValueOrDefault(TopicKey.TransientService) is { Members.IsEmpty: false } service
            ? service.Members[service.Ring.OwnerAt(Ring.PositionOf(topicKey))].Name
            : null;

    /// <summary>Returns the members that subscribe to a topic that this node has declared transient.</summary>
    public IEnumerable<(string Topic, string Node)> FindSubscribers() =>
        from topic in _declared
        from member in getView().Members
        where member.RolesAfter(NodeRoles.EventsPrefix).Find(topic) is not null
        select (topic, member.Name);

    private static IEnumerable<string> GetDeclaredTopics(MeshMember member) =>
        member.RolesAfter(NodeRoles.TransientTopicPrefix).Values.AsEnumerable();

    private sealed record Snapshot(MeshView View, FrozenSet<string> Topics);
}
