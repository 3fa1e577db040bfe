using System.Text.Json.Nodes;
using Mesh.Tests.Support;

namespace Mesh.Tests.Workflows;

/// <summary>A real node with SQLite, a gateway without tokens, and <see cref="SampleWorkflow"/>.</summary>
public sealed class WorkflowNode : IAsyncLifetime
{
    internal StoredStateHost Host { get; private set; } = null!;

    public async Task InitializeAsync() => Host = await SampleWorkflow.StartHostAsync();

    public async Task DisposeAsync() => await Host.DisposeAsync();

    /// <summary>Returns the output of a <c>pbm workflows</c> command that must succeed.</summary>
    internal Task<string> GetOutputAsync(params string[] words) => Host.GetPbmOutputAsync(["workflows", .. words]);

    internal async Task<JsonNode> GetJsonAsync(params string[] words) => JsonNode.Parse(await GetOutputAsync([.. words, "--json"]))!;
}
