using System.Text.Json;

namespace Mesh.TypedServices;

/// <summary>Runs the send filters for what one key sends.</summary>
/// <param name="Filters">The filters; null for none.</param>
/// <param name="SenderService">The key's service.</param>
/// <param name="SenderKey">The key.</param>
internal readonly record struct SendCheck(IMeshSendFilter[]? Filters, string SenderService, string SenderKey)
{
    /// <inheritdoc cref="FilterChain.Json"/>
    public JsonSerializerOptions? Json { get; init; }

    /// <summary>Throws what a filter throws.</summary>
    public void Run(MeshSendKind kind, string service, string key, string? method = null)
    {
        if (Filters is not { Length: > 0 })
        {
            return;
        }

        var send = new MeshSend(kind, service, key) { Method = method, SenderService = SenderService, SenderKey = SenderKey };
        try
        {
            foreach (var filter in Filters)
            {
                filter.OnSend(send);
            }
        }
        catch (MeshException refusal) when (Json is not null)
        {
            refusal.UseJson(Json);
            throw;
        }
    }
}
