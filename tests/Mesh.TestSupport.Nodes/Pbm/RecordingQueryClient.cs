using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using Mesh.Administration;

namespace Mesh.Tests.Support;

/// <summary>Three nodes that drain when they are asked to.</summary>
internal sealed class RecordingQueryClient : INodeQueryClient
{
    public ImmutableArray<string> Nodes => ["node1", "node2", "node3"];

    /// <summary>Which nodes were asked, and what.</summary>
    public ConcurrentQueue<(string Node, string Kind, string Question)> Questions { get; } = [];

    public Task<NodeAnswer> AskAsync(string node, NodeQuery inquiry, CancellationToken cancellation)
    {
        Questions.Enqueue((node, inquiry.Kind, Encoding.UTF8.GetString(inquiry.Body.Span)));
        return Task.FromResult(new NodeAnswer(
            node, NodeQueryStatus.Answered, JsonSerializer.SerializeToUtf8Bytes(new DrainAnswer("2 requests", false), NodeQueryJson.Default.DrainAnswer)));
    }
}
