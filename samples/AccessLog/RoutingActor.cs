using Akka.Actor;

namespace Mesh.Samples.AccessLog;

/// <summary>Sends requests to a node's routing actor with plain Akka.NET code. Thread-safe.</summary>
/// <param name="system">The actor system that sends the requests.</param>
/// <param name="actor">The routing actor, or an actor that forwards messages to it.</param>
internal sealed class RoutingActor(ActorSystem system, IActorRef actor)
{
    /// <summary>The path of the routing actor on every node.</summary>
    public const string Path = "/user/mesh/router";

    // Longer than a node's maximum deadline, because the node's error is more informative than a local timeout.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>Sends one request. A failure is returned as a result, and is not thrown.</summary>
    /// <param name="question">A <see cref="MeshRequest"/>, or an envelope that contains one.</param>
    /// <param name="cancellation">Cancels the wait. Only cancellation causes an exception.</param>
    public async ValueTask<Answer> AskAsync(object question, CancellationToken cancellation)
    {
        if (system.WhenTerminated.IsCompleted)
        {
            return Answer.TransportFailed("system-terminated", "This process has left the cluster.");
        }

        try
        {
            return Answer.Of(await actor.Ask<RequestResult>(question, Patience, cancellation));
        }
        catch (AskTimeoutException)
        {
            return Answer.TransportFailed("no-answer", $"No reply arrived within {Patience.TotalSeconds} s.");
        }
    }
}
