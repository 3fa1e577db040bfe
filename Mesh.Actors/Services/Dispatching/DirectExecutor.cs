using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Mesh.Primitives;

namespace Mesh.Services;

/// <summary>
/// Runs keyed actors: on the thread that delivers a request if the actor is idle, which saves a thread switch, and otherwise on the thread
/// pool. The actor's mailbox keeps its order, and runs one message at a time, either way.
/// </summary>
internal sealed class DirectExecutor(string id) : ExecutorService(id)
{
    [ThreadStatic]
    private static bool _mayRunHere; // set during Tell; cleared before the actor runs, so that messages it sends use the pool

    /// <summary>Sends a message. If the actor is idle, it has handled the message when this method returns.</summary>
    /// <remarks>Only for threads that a service may block.</remarks>
    public static void Tell(IActorRef actor, object message)
    {
        _mayRunHere = CanRunHere();
        try
        {
            actor.Tell(message, ActorRefs.NoSender);
        }
        finally
        {
            _mayRunHere = false;
        }
    }

    public override void Execute(IRunnable run)
    {
        if (_mayRunHere)
        {
            _mayRunHere = false;
            WorkPool.Run(static run => ((IRunnable)run!).Run(), run);
        }
        else
        {
            WorkPool.Queue(static run => run.Run(), run, preferLocal: false);
        }
    }

    public override void Shutdown()
    {
    }

    /// <summary>
    /// Whether a service's code may run on this thread. Not deep in a chain of actors that ask each other, and not where code after an
    /// await would continue in the context of the caller.
    /// </summary>
    public static bool CanRunHere() =>
        TaskScheduler.Current == TaskScheduler.Default
        && SynchronizationContext.Current is null
        && RuntimeHelpers.TryEnsureSufficientExecutionStack();
}

/// <summary>Creates the executor; named in <c>akka-owned.conf</c>.</summary>
internal sealed class DirectExecutorConfigurator(Config config, IDispatcherPrerequisites prerequisites)
    : ExecutorServiceConfigurator(config, prerequisites)
{
    /// <summary>The dispatcher that has this executor.</summary>
    public const string Dispatcher = "akka.actor.mesh-keyed-dispatcher";

    public override ExecutorService Produce(string id) => new DirectExecutor(id);
}
