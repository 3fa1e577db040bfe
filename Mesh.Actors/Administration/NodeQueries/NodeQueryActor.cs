using Akka.Actor;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Answers the queries of other nodes. They run on the thread pool, so that no actor waits for them.</summary>
internal sealed class NodeQueryActor : ReceiveActor
{
    public const string Name = "inspector";

    /// <summary>Most concurrent queries, so that many operators at once can't keep the node from its work.</summary>
    public const int MaxInFlight = 8;

    private readonly NodeQueryHandler _handler;
    private readonly ThrottledLog _log;
    private int _inFlight;

    public NodeQueryActor(NodeQueryHandler handler, ThrottledLog log)
    {
        _handler = handler;
        _log = log;
        Receive<NodeQuery>(OnQuery);
        Receive<Answered>(done =>
        {
            _inFlight--;
            if (done.Answer is { } answer)
            {
                done.Sender.Tell(answer);
            }
        });
    }

    private void OnQuery(NodeQuery query)
    {
        if (_inFlight == MaxInFlight)
        {
            Sender.Tell(NodeQueryHandler.Failed($"the node is already answering {MaxInFlight} queries. Try again."));
            return;
        }

        _inFlight++;
        var (sender, self) = (Sender, Self);
        _ = NodeQueryHandler.StartAsync(query, () => new Answered(sender, Answer(query)), CancellationToken.None).PipeTo(self);
    }

    private NodeQueryAnswer? Answer(NodeQuery query)
    {
        try
        {
            return _handler.Answer(query, CancellationToken.None);
        }
        catch (OperationCanceledException)
        {
            return null; // the caller has stopped waiting
        }
        catch (Exception fault)
        {
            _log.Of(query.Kind).InquiryFailed(fault, query.Kind);
            return NodeQueryHandler.Failed($"the query failed with {fault.GetType().Name}. See that node's log for details.");
        }
    }

    private sealed record Answered(IActorRef Sender, NodeQueryAnswer? Answer) : INoSerializationVerificationNeeded;
}
