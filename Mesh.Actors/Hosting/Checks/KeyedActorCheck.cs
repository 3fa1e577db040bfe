using Akka.Actor;
using Mesh.Services;

namespace Mesh.Hosting;

/// <summary>
/// Starts one actor of a keyed service and stops it again. No key is activated: only its constructor runs, and its overrides of
/// Akka's <c>PreStart</c> and <c>PostStop</c>.
/// </summary>
internal sealed class KeyedActorCheck : ReceiveActor
{
    private Exception? _fault;

    /// <param name="props">The props of the service's actors.</param>
    /// <param name="ended">Receives the error that kept the actor from starting; null when there was none.</param>
    public KeyedActorCheck(Props props, TaskCompletionSource<Exception?> ended)
    {
        Receive<Terminated>(_ =>
        {
            ended.TrySetResult(_fault);
            Context.Stop(Self);
        });
        Context.Watch(Context.ActorOf(props, "trial")).Tell(PoisonPill.Instance);
    }

    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(
        fault =>
        {
            _fault ??= KeyedActorProducer.CauseOf(fault);
            return Directive.Stop;
        },
        loggingEnabled: false);
}
