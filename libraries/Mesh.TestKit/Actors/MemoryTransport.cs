using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Transport;
using Mesh.TestKit.Network;

namespace Mesh.TestKit.Actors;

/// <summary>Akka's transport of a node: hands the serialized messages to the other node's. Created by Akka.</summary>
internal sealed class MemoryTransport : Akka.Remote.Transport.Transport, IControlPlane
{
    private readonly NodeParts _node;
    private readonly TaskCompletionSource<IAssociationEventListener> _listener = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly int _port;

    public MemoryTransport(ActorSystem system, Config config)
    {
        (System, Config) = (system, config);
        _node = NodeParts.Of(system.Settings.Config.GetConfig("akka"));
        _port = config.GetInt("port");
        SchemeIdentifier = "tcp";
        MaximumPayloadBytes = config.GetByteSize("maximum-frame-size") ?? 128_000;
        Address = new Address(SchemeIdentifier, system.Name, config.GetString("public-hostname"), _port);
    }

    public Address Address { get; }

    Task<IAssociationEventListener> IControlPlane.Listener => _listener.Task;

    public override Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        _node.Network.Listen(this, _port);
        return Task.FromResult((Address, _listener));
    }

    public override bool IsResponsibleFor(Address remote) => true;

    public override async Task<AssociationHandle> Associate(Address remoteAddress)
    {
        if (_node.Network.FindControlPlane(_port, remoteAddress.Port ?? 0) is not { } peer)
        {
            throw new InvalidAssociationException($"Cannot connect to {remoteAddress}: the node is unreachable");
        }

        var (near, far) = MemoryAssociation.Pair(_node.Network, Address, peer.Address);
        var events = await peer.Listener.ConfigureAwait(false);
        events.Notify(new InboundAssociation(far));
        return near;
    }

    public override Task<bool> Shutdown()
    {
        _node.Network.Disconnect(_port);
        return Task.FromResult(true);
    }
}
