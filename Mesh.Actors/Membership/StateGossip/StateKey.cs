using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>Identifies a published state: a node's state about itself, or about the ring of a service.</summary>
/// <param name="Origin">The node that publishes it.</param>
/// <param name="Service">The service; <see cref="TheNode"/> for the node itself.</param>
internal readonly record struct StateKey(NodeIdentity Origin, string Service)
{
    /// <summary>The key of the state of the node itself; no service has this name.</summary>
    public const string TheNode = "";

    /// <summary>Returns the keys of all relayed states of one node.</summary>
    public static IEnumerable<StateKey> Of(NodeIdentity origin, PeerReport states) =>
        WithVersions(origin, states).Select(numbered => numbered.Key);

    /// <summary>Returns the same keys, each with the state's version.</summary>
    public static IEnumerable<(StateKey Key, ulong Number)> WithVersions(NodeIdentity origin, PeerReport states)
    {
        if (!origin.CanBeRelayed)
        {
            yield break;
        }

        if (states.Node is { } node)
        {
            yield return (new StateKey(origin, TheNode), node.Number);
        }

        foreach (var ring in states.Rings.Where(ring => ring.State.IsRelayed))
        {
            yield return (new StateKey(origin, ring.State.Service), ring.Number);
        }
    }
}
