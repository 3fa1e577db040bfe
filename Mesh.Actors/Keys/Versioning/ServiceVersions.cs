using System.Collections.Concurrent;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Keys;

/// <summary>Tracks whether other nodes run a newer or an older version of a service. Thread-safe.</summary>
/// <remarks>A newer version may know methods, and members of stored state, that this node's version lacks.</remarks>
/// <param name="node">The node's name and clock.</param>
/// <param name="getView">Returns the members of the cluster.</param>
internal sealed class ServiceVersions(NodeContext node, Func<MeshView> getView)
{
    /// <summary>How long a node may be away while it is replaced or restarted. After that, its version is forgotten.</summary>
    private static readonly TimeSpan NewerVersionLifetime = TimeSpan.FromMinutes(10);

    /// <summary>For each service, when a node with a newer version was last a member.</summary>
    private readonly ConcurrentDictionary<string, TimeSpan> _newerSeenAt = new();

    /// <summary>Records whether a member has a newer version of a service. Called periodically.</summary>
    public void Observe(string service, MeshView view)
    {
        if (HasNewerMember(service, view))
        {
            _newerSeenAt[service] = node.Clock.Monotonic();
        }
    }

    /// <summary>Whether a node with a newer version of a service is a member, or was one recently.</summary>
    public bool HasNewerVersion(string service)
    {
        Observe(service, getView());
        return _newerSeenAt.TryGetValue(service, out var seenAt) && node.Clock.Monotonic() - seenAt < NewerVersionLifetime;
    }

    private bool HasNewerMember(string service, MeshView view)
    {
        if (!view.Services.TryGetValue(service, out var offered) || !ServiceFacts.Get(offered).HasMixedStateVersions)
        {
            return false;
        }

        var ownText = offered.Members.FirstOrDefault(member => member.Name == node.Name)?.StateVersionOf(service);
        if (ownText is null || StateVersion.Parse(ownText) is not { } own)
        {
            return false;
        }

        return offered.Members
            .Select(member => member.StateVersionOf(service))
            .Any(text => text is not null && text != ownText && StateVersion.Parse(text)?.MayFollow(own) == true);
    }
}
