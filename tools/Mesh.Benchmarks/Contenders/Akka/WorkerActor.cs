using Akka.Actor;

namespace Mesh.Benchmarks.Contenders.Akka;

/// <summary>Returns what it receives. There is one for each node under the router, and one for each key under sharding.</summary>
internal sealed class WorkerActor : UntypedActor
{
    /// <inheritdoc/>
    protected override void OnReceive(object message)
    {
        if (message is EchoRequest request)
        {
            Sender.Tell(new EchoReply(request.Payload));
        }
    }
}
