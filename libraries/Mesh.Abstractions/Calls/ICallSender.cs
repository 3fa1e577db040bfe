using System.Text.Json;
using Mesh.Contracts;

namespace Mesh.TypedServices;

/// <summary>Sends the calls of proxies: from a node to its cluster, or from a client to a gateway.</summary>
internal interface ICallSender
{
    /// <summary>The JSON options for the types of contracts.</summary>
    JsonSerializerOptions Json { get; }

    /// <summary>Whether calls can use the format of their contract. Otherwise they use JSON.</summary>
    bool SupportsFormats { get; }

    /// <summary>The filters for outgoing calls; null if there are none.</summary>
    FilterChain? Filters { get; }

    /// <summary>The types that calls can carry in their context.</summary>
    /// <exception cref="NotSupportedException">This sender is not allowed to set a context.</exception>
    ContextTypes ContextTypes { get; }

    /// <summary>Starts a call, and returns its task or its stream.</summary>
    object Call(ClientMethod method, ContractProxy proxy, object?[] arguments);

    ValueTask<RequestResult> SendAsync(
        string service, string key, ReadOnlyMemory<byte> payload, RequestOptions options, CancellationToken cancellationToken);
}
