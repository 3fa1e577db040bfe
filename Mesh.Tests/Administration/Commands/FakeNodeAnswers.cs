using System.Collections.Immutable;
using System.Text.Json;
using Mesh.Administration;

namespace Mesh.Tests.Administration;

/// <summary>Nodes whose answers a test sets, by node and kind. A node does not know kinds for which it has no answer.</summary>
internal sealed class FakeNodeAnswers : INodeQueryClient
{
    private readonly Dictionary<(string Node, string Kind), Func<ReadOnlyMemory<byte>, NodeAnswer>> _answers = [];
    private readonly HashSet<string> _nodes = [];

    public ImmutableArray<string> Nodes => [.. _nodes.Order(StringComparer.Ordinal)];

    public FakeNodeAnswers Add<TQuestion, TAnswer>(
        string node, NodeQueryKind<TQuestion, TAnswer> kind, Func<TQuestion, TAnswer> answer)
        where TAnswer : class
    {
        _nodes.Add(node);
        _answers[(node, kind.Name)] = body => new(
            node,
            NodeQueryStatus.Answered,
            JsonSerializer.SerializeToUtf8Bytes(
                answer(JsonSerializer.Deserialize(body.Span, NodeQueryJson.Of<TQuestion>())!), NodeQueryJson.Of<TAnswer>()));
        return this;
    }

    /// <summary>Adds a node that does not respond to queries of this kind.</summary>
    public FakeNodeAnswers AddSilent<TQuestion, TAnswer>(string node, NodeQueryKind<TQuestion, TAnswer> kind)
        where TAnswer : class
    {
        _nodes.Add(node);
        _answers[(node, kind.Name)] = _ => NodeAnswer.None(node);
        return this;
    }

    /// <summary>Adds a node of a version that knows no queries.</summary>
    public FakeNodeAnswers AddOld(string node)
    {
        _nodes.Add(node);
        return this;
    }

    public void Remove(string node) => _nodes.Remove(node);

    public Task<NodeAnswer> AskAsync(string node, NodeQuery inquiry, CancellationToken cancellation) => Task.FromResult(
        _answers.TryGetValue((node, inquiry.Kind), out var answer)
            ? answer(inquiry.Body)
            : new NodeAnswer(node, NodeQueryStatus.UnknownKind, default));
}
