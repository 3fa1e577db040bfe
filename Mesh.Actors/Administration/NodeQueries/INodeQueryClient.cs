using System.Collections.Immutable;
using System.Text;
using System.Text.Json;

namespace Mesh.Administration;

/// <summary>Queries the nodes of the cluster, including this one. Thread-safe.</summary>
internal interface INodeQueryClient
{
    /// <summary>Names of the nodes that can be queried, sorted.</summary>
    ImmutableArray<string> Nodes { get; }

    /// <summary>Queries one node. Completes when it has answered or the query times out, whichever comes first.</summary>
    Task<NodeAnswer> AskAsync(string node, NodeQuery query, CancellationToken cancellation);
}

/// <summary>Typed queries and answers.</summary>
internal static class NodeQueryClientExtensions
{
    /// <summary>Queries all nodes in parallel. Completes with the slowest, at the latest at the kind's timeout.</summary>
    /// <returns>One answer per node, sorted by name.</returns>
    public static async Task<ImmutableArray<NodeAnswer<TAnswer>>> AskAllAsync<TQuestion, TAnswer>(
        this INodeQueryClient queryClient,
        NodeQueryKind<TQuestion, TAnswer> kind,
        TQuestion question,
        CancellationToken cancellation)
        where TAnswer : class =>
    [
        .. await Task.WhenAll(queryClient.Nodes.Select(node => queryClient.AskAsync(node, kind, question, cancellation)))
            .ConfigureAwait(false),
    ];

    /// <summary>Queries one node.</summary>
    public static async Task<NodeAnswer<TAnswer>> AskAsync<TQuestion, TAnswer>(
        this INodeQueryClient queryClient,
        string node,
        NodeQueryKind<TQuestion, TAnswer> kind,
        TQuestion question,
        CancellationToken cancellation)
        where TAnswer : class
    {
        var query = new NodeQuery(kind.Name, kind.Timeout, JsonSerializer.SerializeToUtf8Bytes(question, NodeQueryJson.Of<TQuestion>()));
        return Read(await queryClient.AskAsync(node, query, cancellation).ConfigureAwait(false), kind);
    }

    /// <summary>Deserializes the answer of a node.</summary>
    internal static NodeAnswer<TAnswer> Read<TQuestion, TAnswer>(NodeAnswer answer, NodeQueryKind<TQuestion, TAnswer> kind)
        where TAnswer : class
    {
        switch (answer.End)
        {
            case NodeQueryStatus.NoAnswer:
                return new(answer.Node, null, FormattableString.Invariant($"no answer within {kind.Timeout.TotalSeconds:0.#} s."));
            case NodeQueryStatus.UnknownKind:
                return new(answer.Node, null, "the node runs a different version that lacks this query.");
            case NodeQueryStatus.Failed:
                return new(answer.Node, null, Encoding.UTF8.GetString(answer.Body.Span));
        }

        try
        {
            return JsonSerializer.Deserialize(answer.Body.Span, NodeQueryJson.Of<TAnswer>()) is { } reply
                ? new(answer.Node, reply, null)
                : new(answer.Node, null, "the node sent an empty answer.");
        }
        catch (JsonException)
        {
            return new(answer.Node, null, "the node's answer cannot be parsed.");
        }
    }
}
