using System.Text;
using Mesh.Administration;
using Mesh.Inspection;

namespace Mesh.Fuzz.Targets.Wire;

/// <summary>
/// The queries that nodes send each other for pbm, and the answers. Each answer is read as every kind that exists, and formatted.
/// </summary>
internal static class QueryMeaning
{
    private const string Peer = "node2";

    private static readonly TrafficAnswer Before = new("node2#00000002", 1, 2, 0, 0, 2, 0, 0, [0, 1], new(1, [], 0));

    private static readonly NodeQueryHandler Queries = new(
        new StoppedClock(),
        NodeQueryHandler.Handler.Of(NodeQueryKinds.Opinions, (_, _) => Before.Opinions),
        NodeQueryHandler.Handler.Of(NodeQueryKinds.Services, (_, _) => new ServicesAnswer(["echo"])),
        NodeQueryHandler.Handler.Of(NodeQueryKinds.Owners, (question, cancellation) => OwnerDigests.Of(null, question, cancellation)),
        NodeQueryHandler.Handler.Of(NodeQueryKinds.Drain, (question, _) => new DrainAnswer($"1 for {question.Client}", question.Begin)),
        NodeQueryHandler.Handler.Of(NodeQueryKinds.Traffic, (_, _) => Before),
        NodeQueryHandler.Handler.Of(NodeQueryKinds.Busiest, (question, _) => new BusiestKeysAnswer([new(question.Service ?? "echo", question.Count, [])])));

    /// <summary>One query of each kind, and an answer to it.</summary>
    public static IEnumerable<NodeQueryMessage> Seeds
    {
        get
        {
            (string Kind, string Question)[] all =
            [
                ("opinions-1", "{}"), ("services-1", "{}"), ("traffic-1", "{}"), ("busiest-1", """{"service":"echo","count":10}"""),
                ("owners-1", """{"service":"echo","seed":7,"from":0,"count":1000}"""), ("drain-1", """{"begin":false,"client":"127.0.0.1:1"}"""),
            ];
            foreach (var (kind, question) in all)
            {
                var query = new NodeQuery(kind, TimeSpan.FromSeconds(1), Encoding.UTF8.GetBytes(question));
                yield return query;
                yield return Queries.Answer(query, CancellationToken.None);
            }
        }
    }

    /// <summary>Handles a message as a node does.</summary>
    public static void Handle(NodeQueryMessage message)
    {
        switch (message)
        {
            case NodeQuery query:
                FindingException.ThrowUnless(
                    Queries.Answer(query, CancellationToken.None).Body.Length <= NodeQueryFormat.MaxBodyBytes, "an answer has no room");
                break;
            case NodeQueryAnswer answer:
                Show(new NodeAnswer(Peer, answer.End, answer.Body));
                break;
        }
    }

    private static void Show(NodeAnswer answer)
    {
        Show(SuspicionMatrix.Of([NodeQueryClientExtensions.Read(answer, NodeQueryKinds.Opinions)]));
        var traffic = NodeQueryClientExtensions.Read(answer, NodeQueryKinds.Traffic);
        Show(TopText.Of(DateTimeOffset.UnixEpoch, [new(Peer, Before, null)], [traffic]));
        var busiest = NodeQueryClientExtensions.Read(answer, NodeQueryKinds.Busiest);
        Show(HotKeysText.Of(HotKey.Of([busiest], 10), [busiest]));
        _ = NodeQueryClientExtensions.Read(answer, NodeQueryKinds.Services).Value?.Names.Order(StringComparer.Ordinal).ToArray();
        _ = NodeQueryClientExtensions.Read(answer, NodeQueryKinds.Owners).Value?.Blocks.Length;
        _ = NodeQueryClientExtensions.Read(answer, NodeQueryKinds.Drain).Value?.UnderWay.Length;
    }

    private static void Show(Output output) => output.Document?.ToJsonString();
}
