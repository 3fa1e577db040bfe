using System.Collections.Immutable;
using Mesh.Administration;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.FunctionalTests.Nodes;

/// <summary>Lets nodes take as long for an answer as they ever may: the first one of a kind has its code compiled.</summary>
internal sealed class PatientQueries(INodeQueryClient client) : INodeQueryClient
{
    public ImmutableArray<string> Nodes => client.Nodes;

    /// <summary>Puts it around the client that a node has added.</summary>
    public static void AddTo(IServiceCollection services)
    {
        services.AddSingleton<NodeQueryClient>();
        services.AddSingleton<INodeQueryClient>(provider => new PatientQueries(provider.GetRequiredService<NodeQueryClient>()));
    }

    public Task<NodeAnswer> AskAsync(string node, NodeQuery query, CancellationToken cancellation) =>
        client.AskAsync(node, query with { Timeout = TimeSpan.FromSeconds(10) }, cancellation);
}
