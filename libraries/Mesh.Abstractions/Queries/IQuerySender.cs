using System.Text.Json;

namespace Mesh.TypedServices;

/// <summary>Sends the queries for one service.</summary>
internal interface IQuerySender
{
    string Service { get; }

    /// <summary>The JSON options of the service's state.</summary>
    JsonSerializerOptions Json { get; }

    /// <summary>Whether the query's type is the <see cref="QueryView"/> of the state, and not the state itself.</summary>
    bool IsForView => false;

    /// <summary>Runs a query, and returns its result as JSON.</summary>
    /// <exception cref="MeshException">The query was refused or has failed.</exception>
    ValueTask<ReadOnlyMemory<byte>> SendAsync(QueryDocument query, CancellationToken cancellationToken);
}
