using System.Collections.Concurrent;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.TypedServices;

/// <content>Newer versions of services: their nodes know members of stored state that this node's version does not have.</content>
internal sealed partial class NodeStore
{
    /// <summary>How long a node may be away while it is replaced or restarted. After that its version is forgotten.</summary>
    private static readonly TimeSpan NewerVersionLasts = TimeSpan.FromMinutes(10);

    // By service, when a node with a newer version was last there.
    private readonly ConcurrentDictionary<string, TimeSpan> _newerSeen = new();

    /// <summary>Reports state that has unknown members or is large; null only in tests.</summary>
    public StateWarnings? Warnings { get; init; }

    /// <summary>Checks published events against the types that this node's subscribers take; null only in tests.</summary>
    public EventTypeCheck? EventTypes { get; init; }

    /// <summary>Records whether other nodes have a newer version; called periodically.</summary>
    public void NoticeVersions(string service, MeshView members)
    {
        if (members.Services.TryGetValue(service, out var known)
            && known.Members.FirstOrDefault(member => member.Name == node.Name)?.StateVersionOf(service) is { } text
            && StateVersion.Parse(text) is { } own
            && known.Members.Any(member =>
                member.StateVersionOf(service) is { } other && other != text && StateVersion.Parse(other)?.MayFollow(own) == true))
        {
            _newerSeen[service] = node.Clock.Monotonic();
        }
    }

    /// <summary>Whether every node that offers a service knows <see cref="KeyMetadata"/>.</summary>
    public bool AllNodesKnowKeyMetadata(string service) =>
        !view().Services.TryGetValue(service, out var known) || known.Members.All(member => member.KnowsKeyMetadata);

    /// <summary>Whether a node with a newer version of a service is in the cluster, or was there a moment ago.</summary>
    public bool HasNewerVersionOf(string service)
    {
        NoticeVersions(service, view());
        return _newerSeen.TryGetValue(service, out var seen) && node.Clock.Monotonic() - seen < NewerVersionLasts;
    }
}
