using Akka.Actor;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>Creates links, and the actors that keep them connected. For one caller at a time.</summary>
/// <param name="plane">State that all connections share.</param>
/// <param name="sender">Sends requests over the links.</param>
/// <param name="random">Varies the pauses between dials.</param>
internal sealed class LinkFactory(DataPlane plane, IRequestSender sender, Random random)
{
    private readonly Dialler _dialler = new(plane, plane.Connect);

    /// <summary>Creates an inactive link.</summary>
    public Link Create(MeshMember member)
    {
        plane.JoinGrace.OnMemberAdded();
        return new(member, plane, sender);
    }

    /// <summary>Returns the props of the actor that keeps a link connected.</summary>
    public Props KeeperOf(Link link)
    {
        var own = new Random(random.Next()); // Random isn't thread-safe
        return ActorProps.Create(() => new LinkActor(link, plane, _dialler, own));
    }
}
