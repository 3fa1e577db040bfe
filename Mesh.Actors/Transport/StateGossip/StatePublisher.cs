using Mesh.Membership;

namespace Mesh.Transport;

/// <summary>
/// Publishes this node's state and relays other nodes' states, according to each link's purpose: in a full mesh to all peers,
/// beyond it only to neighbours. Not thread-safe.
/// </summary>
internal sealed class StatePublisher(StateGossip states)
{
    /// <summary>Publishes this node's state after a change.</summary>
    public static void PublishOwn(IReadOnlyCollection<Link> links)
    {
        foreach (var link in links)
        {
            if (link.Purpose is LinkPurpose.Mesh or LinkPurpose.Neighbour)
            {
                link.PublishState(onlyChanges: true);
            }
        }
    }

    /// <summary>Relays the states received from other nodes since the last call.</summary>
    public void Relay(IReadOnlyCollection<Link> links)
    {
        if (states.TakePendingRelays() is not { Length: > 0 } keys)
        {
            return;
        }

        foreach (var link in links)
        {
            if (link.Purpose == LinkPurpose.Neighbour)
            {
                link.RelayStates(keys);
            }
        }
    }

    /// <summary>Publishes again; called every second.</summary>
    public static void PublishAgain(IReadOnlyCollection<Link> links)
    {
        foreach (var link in links)
        {
            switch (link.Purpose)
            {
                case LinkPurpose.Mesh:
                    link.PublishState();
                    break;
                case LinkPurpose.Neighbour:
                    link.SendDigest();
                    break;
            }
        }
    }
}
