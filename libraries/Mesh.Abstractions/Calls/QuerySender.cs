using System.Text.Json;
using Mesh.Contracts;

namespace Mesh.TypedServices;

/// <summary>Sends queries through the outgoing filters of a node or a client.</summary>
/// <param name="mesh">Sends the query.</param>
/// <param name="contract">The service's contract.</param>
/// <param name="service">The service's name.</param>
/// <param name="context">The values that each query adds to the context of the code that runs the query; null for none.</param>
internal sealed class QuerySender(ProxyMesh mesh, Type contract, string service, RequestContext? context) : IQuerySender
{
    public string Service => service;

    public JsonSerializerOptions Json => mesh.Json;

    public bool IsForView { get; init; }

    public async ValueTask<ReadOnlyMemory<byte>> SendAsync(QueryDocument query, CancellationToken cancellationToken)
    {
        var current = RequestContext.Merge(AmbientContext.Current, context);
        if (mesh.Filters is not { } filters)
        {
            return await SendAsync(query, current, cancellationToken).ConfigureAwait(false);
        }

        ReadOnlyMemory<byte> result = default;
        var target = new QueryTarget(service, query.KeyPrefix ?? "", [.. contract.GetCustomAttributes(inherit: false)], IsExternal: false);
        var call = new QueryCall(filters, target, SendFilteredAsync, cancellationToken)
        {
            Context = current,
            GetContextTypes = () => mesh.ContextTypes,
        };
        await call.FilterAsync().ConfigureAwait(false);
        return result;

        async ValueTask SendFilteredAsync(QueryCall filtered) => result = await SendAsync(query, filtered.Context, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<ReadOnlyMemory<byte>> SendAsync(QueryDocument query, RequestContext? current, CancellationToken cancellationToken)
    {
        var options = new RequestOptions { IsReadOnly = true, Idempotent = true, Context = current };
        var result = await mesh.SendQueryAsync(service, query.ToJson(), options, cancellationToken).ConfigureAwait(false);
        if (result.IsReplied)
        {
            return result.Payload;
        }

        cancellationToken.ThrowIfCancellationRequested();
        throw MeshException.Of($"{service}/query", result, Json);
    }
}
