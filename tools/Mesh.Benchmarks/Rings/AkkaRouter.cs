using Akka.Actor;
using Akka.Configuration;
using Akka.Routing;

namespace Mesh.Benchmarks.Rings;

/// <summary>The logic of Akka's consistent-hashing router over a number of actors. It sends nothing.</summary>
internal sealed class AkkaRouter : IDisposable
{
    private readonly ActorSystem _system = ActorSystem.Create(
        "rings", ConfigurationFactory.ParseString("akka { loglevel = OFF, stdout-loglevel = OFF }"));

    private readonly ConsistentHashingRoutingLogic _logic;
    private readonly Routee[] _routees;

    public AkkaRouter(int nodes)
    {
        _logic = new ConsistentHashingRoutingLogic(_system);
        _routees = [.. Enumerable.Range(0, nodes).Select(node =>
            new ActorRefRoutee(_system.ActorOf(Props.Empty, RingSamples.NameOf(node))))];
    }

    /// <summary>Returns the actor that would get the message.</summary>
    public Routee Select(object message) => _logic.Select(message, _routees);

    /// <summary>Wraps a key in a message for the router.</summary>
    public static object MessageOf(string key) => new ConsistentHashableEnvelope(key, key);

    public void Dispose() => _system.Dispose();
}
