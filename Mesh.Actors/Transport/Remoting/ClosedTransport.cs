using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Transport;

namespace Mesh.Transport;

/// <summary>Akka.Remote transport of an actor system that has an address but reaches no other: it opens no port.</summary>
internal sealed class ClosedTransport : Akka.Remote.Transport.Transport
{
    /// <summary>Called by Akka.</summary>
    public ClosedTransport(ActorSystem system, Config config)
    {
        System = system;
        Config = config;
        SchemeIdentifier = "tcp";
        MaximumPayloadBytes = config.GetByteSize("maximum-frame-size") ?? 128_000;
    }

    public override Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen() => Task.FromResult((
        new Address(SchemeIdentifier, System.Name, Config.GetString("public-hostname"), Config.GetInt("public-port")),
        new TaskCompletionSource<IAssociationEventListener>()));

    public override bool IsResponsibleFor(Address remote) => true;

    public override Task<AssociationHandle> Associate(Address remoteAddress) =>
        Task.FromException<AssociationHandle>(new InvalidAssociationException(
            "This actor system only checks the configuration, and cannot connect to other nodes."));

    public override Task<bool> Shutdown() => Task.FromResult(true);
}
