using Akka.Actor;
using Akka.Remote.Transport;

namespace Mesh.TestKit.Network;

/// <summary>Where other nodes connect to Akka.Remote.</summary>
internal interface IControlPlane
{
    /// <summary>The node's address.</summary>
    Address Address { get; }

    /// <summary>Takes new connections, once Akka listens.</summary>
    Task<IAssociationEventListener> Listener { get; }
}
