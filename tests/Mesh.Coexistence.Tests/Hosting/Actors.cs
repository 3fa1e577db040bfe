using Akka.Actor;
using Akka.Hosting;
using Mesh.Coexistence.Tests.Routes;
using Mesh.Configuration;

namespace Mesh.Coexistence.Tests.Hosting;

/// <summary>Answers each text with the name of its node, which it gets from the host's container.</summary>
internal sealed class Locator : ReceiveActor
{
    public Locator(MeshOptions options) => Receive<string>(_ => Sender.Tell(options.Node.Name));
}

/// <summary>Forwards each number to the route, which it takes from the registry.</summary>
public sealed class Clerk : ReceiveActor
{
    public Clerk(IRequiredActor<Ledgers> ledgers)
    {
        var route = ledgers.ActorRef;
        Receive<int>(number => route.Forward(new Append("clerk", number)));
    }
}

/// <summary>Has the name of the extension that <c>WithClusterBootstrap</c> of Akka.Management starts.</summary>
public sealed class ClusterBootstrapProvider : ExtensionIdProvider<ClusterBootstrapProvider>, IExtension
{
    public override ClusterBootstrapProvider CreateExtension(ExtendedActorSystem system) => this;
}

internal sealed class Parent : ReceiveActor
{
    public Parent(Props child) => Context.ActorOf(child, "child");
}
