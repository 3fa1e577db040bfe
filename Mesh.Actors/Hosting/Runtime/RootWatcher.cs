using Akka.Actor;

namespace Mesh.Hosting;

/// <summary>Reports that <see cref="MeshActor"/> has stopped while its actor system runs. This watcher is a system actor, so it outlives <c>/user/*</c>.</summary>
internal sealed class RootWatcher : ReceiveActor
{
    public RootWatcher(IActorRef root, Action<ActorPath> onStopped)
    {
        Context.Watch(root);

        // The guardian does not answer once it has begun to stop its children, which it does when the actor system terminates.
        Receive<Terminated>(_ => ((ExtendedActorSystem)Context.System).Guardian.Tell(new Identify(null)));
        Receive<ActorIdentity>(guardian =>
        {
            if (guardian.Subject is not null)
            {
                onStopped(root.Path);
            }
        });
    }
}
