using Akka.Actor;
using Mesh.Configuration;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Services;

/// <summary><c>/user/mesh/services</c>: has one child for each keyed service, which is the parent of its keys' actors.</summary>
internal sealed class ServicesActor : UntypedActor
{
    private readonly ServiceHosts _hosts;
    private readonly Func<ServiceDefinition, IKeyHandlerFactory> _factoryOf;
    private readonly Func<MeshView> _view;
    private readonly List<IActorRef> _strict = []; // they depend on the ring

    /// <param name="hosts">The services that this node offers.</param>
    /// <param name="factoryOf">Returns the factory of a service's key handlers.</param>
    /// <param name="view">Returns this node's current view of the cluster.</param>
    public ServicesActor(ServiceHosts hosts, Func<ServiceDefinition, IKeyHandlerFactory> factoryOf, Func<MeshView> view) =>
        (_hosts, _factoryOf, _view) = (hosts, factoryOf, view);

    protected override void PreStart()
    {
        foreach (var host in _hosts.Keyed)
        {
            var factory = _factoryOf(host.Definition);
            host.RowReader = factory.CreateRowReader();
            var child = Context.ActorOf(ActorProps.Create(() => new KeyedServiceActor(host, factory)), host.Definition.Name);
            if (host.Definition.IsStrict)
            {
                _strict.Add(child);
            }
        }

        OnReceive(_view()); // after a restart a view exists already
    }

    protected override void OnReceive(object message)
    {
        if (message is MeshView view)
        {
            _strict.ForEach(child => child.Tell(view, ActorRefs.NoSender));
        }
        else
        {
            Unhandled(message);
        }
    }
}
