using System.Text.Json;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Telemetry;
using Mesh.TypedServices;

namespace Mesh.Administration;

/// <summary>Runs the queries of <c>pbm</c> and of the dashboard. Operators can read all stored data, so no filter runs.</summary>
internal sealed class OperatorQueries(QueryDispatcher dispatcher, ServiceQueriesFactory factory, NodeContext node)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    /// <summary>Returns a page or a count, as the HTTP API does. The store must be open.</summary>
    /// <param name="service">The service. If this node does not offer it, only a key prefix can be used.</param>
    /// <param name="query">The query without conditions.</param>
    /// <param name="conditions">The conditions; see <see cref="ConditionText"/>.</param>
    /// <param name="cancellationToken">Cancels the query.</param>
    /// <exception cref="MeshException">The query is refused.</exception>
    /// <exception cref="Storage.StoreUnavailableException">The store did not answer in time.</exception>
    public async Task<JsonElement> RunAsync(string service, QueryDocument query, string? conditions, CancellationToken cancellationToken)
    {
        var queries = dispatcher.Find(service)?.Queries;
        if (!NameSyntax.IsValid(service))
        {
            throw BoundQuery.Invalid($"The service name is invalid. It must be {NameSyntax.Description}.");
        }

        if (queries is null && (!string.IsNullOrWhiteSpace(conditions) || query.OrderBy is not null))
        {
            throw BoundQuery.Invalid(
                $"{node.Name} does not store the state of '{service}', so it knows no indexes of it. Ask a node that does.");
        }

        queries ??= factory.Create(service, typeof(NoState));
        using var deadline = new StoreDeadline(node.RequestClock, Timeout, cancellationToken);
        query = query with { Where = ConditionText.Parse(conditions, queries.Indexes) };
        var json = await queries.RunAsync(query, deadline.OrStopped, includesUnreadable: true);
        return JsonElement.Parse(json, new JsonDocumentOptions { MaxDepth = StoredJson.Deep.MaxDepth + 3 });
    }
}
