using System.Text.Json;
using Mesh.Background;
using Mesh.Inspection;
using Mesh.Routing;
using Mesh.Transport;

namespace Mesh.Administration;

/// <summary>The queries that this node answers.</summary>
internal static class LocalNodeQueries
{
    /// <summary>Creates one handler for each of <see cref="NodeQueryKinds"/>, except those about background work.</summary>
    public static IEnumerable<NodeQueryHandler.Handler> Create(
        ManagedNode node, Func<IEnumerable<CertificateExpiry>> certificates, Func<Audit> audit, Func<StoreAnswer> describeStore,
        Func<SuspectPace> pace, JsonSerializerOptions json) =>
    [
        NodeQueryHandler.Handler.Of(NodeQueryKinds.Opinions, (_, _) => OpinionsAnswer.Of(node.State)),
        NodeQueryHandler.Handler.Of(NodeQueryKinds.Services, (_, _) => ListServices(node.Router)),
        NodeQueryHandler.Handler.Of(NodeQueryKinds.Owners, (query, cancellation) =>
            OwnerDigests.Of(node.Router.Routes.Services.GetValueOrDefault(query.Service)?.Ring, query, cancellation)),
        NodeQueryHandler.Handler.Of(NodeQueryKinds.Drain, (query, _) => Drain(node, audit(), query)),
        NodeQueryHandler.Handler.Of(NodeQueryKinds.Traffic, (_, _) => TrafficAnswer.Of(node)),
        NodeQueryHandler.Handler.Of(NodeQueryKinds.Busiest, (query, _) => BusiestKeysAnswer.Of(node.Services, query)),
        NodeQueryHandler.Handler.Of(NodeQueryKinds.Methods, (query, _) => MethodsAnswer.Of(node.Services, query, json)),
        NodeQueryHandler.Handler.Of(NodeQueryKinds.Certificates, (_, _) => new CertificatesAnswer([.. certificates()], node.Context.Clock.GetUtcNow())),
        NodeQueryHandler.Handler.Of(NodeQueryKinds.Store, (_, _) => describeStore()),
        NodeQueryHandler.Handler.Of(NodeQueryKinds.Suspects, (_, _) => pace().GetStatus(node.State.Readiness.IsReady)),
        NodeQueryHandler.Handler.Of(NodeQueryKinds.Voters, (query, _) => query.IsValid() ? node.Voters.Answer(query.Question) : throw new JsonException()),
        NodeQueryHandler.Handler.Of(NodeQueryKinds.History, (query, _) => HistoryAnswer.Of(node, query)),
    ];

    private static ServicesAnswer ListServices(RequestRouter router) => new(
        [.. router.Routes.Services.Keys.Order(StringComparer.Ordinal).Take(ServicesAnswer.MaxNames)]);

    private static DrainAnswer Drain(ManagedNode node, Audit audit, DrainQuery query)
    {
        if (query.Begin)
        {
            var (action, error) = audit.Begin(new AuditCaller("node", null, null, query.Client), "mesh drain");
            if (action is null)
            {
                throw new CommandFailedException($"the node cannot audit the command: {error}");
            }

            node.Leave();
            action.End("done", "the drain has started");
        }

        return new(node.Drain.RemainingWork, node.Drain.IsDone);
    }
}
