using System.Text.Json;
using Mesh.Inspection;
using Mesh.Routing;
using Mesh.Transport;

namespace Mesh.Administration;

/// <summary>The queries that this node answers.</summary>
internal static class LocalNodeQueries
{
    /// <summary>One handler for each of <see cref="NodeQueryKinds"/>.</summary>
    public static IEnumerable<NodeQueryHandler.Handler> Of(
        ManagedNode node, Func<IEnumerable<CertificateExpiry>> certificates, Func<Audit> audit, Func<StoreAnswer> describeStore,
        JsonSerializerOptions json) =>
    [
        NodeQueryHandler.Handler.Of(NodeQueryKinds.Opinions, (_, _) => OpinionsAnswer.Of(node.State)),
        NodeQueryHandler.Handler.Of(NodeQueryKinds.Services, (_, _) => ServicesOf(node.Router)),
        NodeQueryHandler.Handler.Of(NodeQueryKinds.Owners, (question, cancellation) =>
            OwnerDigests.Of(node.Router.Routes.Services.GetValueOrDefault(question.Service)?.Ring, question, cancellation)),
        NodeQueryHandler.Handler.Of(NodeQueryKinds.Drain, (question, _) => Drain(node, audit(), question)),
        NodeQueryHandler.Handler.Of(NodeQueryKinds.Traffic, (_, _) => TrafficAnswer.Of(node)),
        NodeQueryHandler.Handler.Of(NodeQueryKinds.Busiest, (question, _) => BusiestKeysAnswer.Of(node.Services, question)),
        NodeQueryHandler.Handler.Of(NodeQueryKinds.Methods, (question, _) => MethodsAnswer.Of(node.Services, question, json)),
        NodeQueryHandler.Handler.Of(NodeQueryKinds.Certificates, (_, _) => new CertificatesAnswer([.. certificates()], node.Context.Clock.GetUtcNow())),
        NodeQueryHandler.Handler.Of(NodeQueryKinds.Store, (_, _) => describeStore()),
        NodeQueryHandler.Handler.Of(NodeQueryKinds.Voters, (query, _) => query.IsValid() ? node.Voters.Answer(query.Question) : throw new JsonException()),
        NodeQueryHandler.Handler.Of(NodeQueryKinds.History, (question, _) => HistoryAnswer.Of(node, question)),
    ];

    private static ServicesAnswer ServicesOf(RequestRouter router) => new(
        [.. router.Routes.Services.Keys.Order(StringComparer.Ordinal).Take(ServicesAnswer.MaxNames)]);

    private static DrainAnswer Drain(ManagedNode node, Audit audit, DrainQuery question)
    {
        if (question.Begin)
        {
            var (action, fault) = audit.Begin(new AuditCaller("node", null, null, question.Client), "mesh drain");
            if (action is null)
            {
                throw new CommandFailedException($"the node cannot audit the command: {fault}");
            }

            node.Leave();
            action.End("done", "the drain has started");
        }

        return new(node.Drain.RemainingWork, node.Drain.IsDone);
    }
}
