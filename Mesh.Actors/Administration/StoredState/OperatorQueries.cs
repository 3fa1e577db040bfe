using System.Text.Json;
using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Administration;

/// <summary>Runs the queries of <c>pbm</c> and of the dashboard. Operators can read all stored data, so no filter runs.</summary>
internal static class OperatorQueries
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    /// <summary>Returns a page or a count, as the HTTP API does.</summary>
    /// <param name="dispatcher">The services of this node.</param>
    /// <param name="store">The node's store, which must be open.</param>
    /// <param name="service">The service. If this node does not offer it, only a key prefix can be used.</param>
    /// <param name="query">The query without conditions.</param>
    /// <param name="conditions">The conditions; see <see cref="ConditionText"/>.</param>
    /// <param name="cancellationToken">Cancels the query.</param>
    /// <exception cref="MeshException">The query is refused.</exception>
    /// <exception cref="Storage.StoreUnavailableException">The store did not answer in time.</exception>
    public static async Task<JsonElement> RunAsync(
        QueryDispatcher dispatcher, NodeStore store, string service, QueryDocument query, string? conditions, CancellationToken cancellationToken)
    {
        var queries = dispatcher.Find(service)?.Queries;
        if (!NameSyntax.IsValid(service))
        {
            throw BoundQuery.Invalid($"The service name is invalid. It must be {NameSyntax.Description}.");
        }

        if (queries is null && (!string.IsNullOrWhiteSpace(conditions) || query.OrderBy is not null))
        {
            throw BoundQuery.Invalid($"{store.NodeName} does not store the state of '{service}', so it knows no indexes of it. Ask a node that does.");
        }

        queries ??= new(service, StateIndexes.Get(typeof(NoState), store.Json), store);
        using var deadline = new StoreDeadline(store.Clock, Timeout, cancellationToken);
        var json = await queries.RunAsync(query with { Where = ConditionText.Parse(conditions, queries.Indexes) }, deadline.OrStopped);
        return JsonElement.Parse(json, new JsonDocumentOptions { MaxDepth = StoredJson.Deep.MaxDepth + 3 });
    }
}
