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

    /// <summary>Returns the first prefix that a filter chooses for a job's key; null for none. Throws what a filter throws.</summary>
    public string? FindJobKeyPrefix(string service, string key, string? method)
    {
        var send = new MeshSend(MeshSendKind.Message, service, key) { Method = method, SenderService = SenderService, SenderKey = SenderKey };
        try
        {
            return Filters?.Select(filter => filter.GetJobKeyPrefix(send)).FirstOrDefault(prefix => prefix is not null);
        }
        catch (MeshException refusal) when (Json is not null)
        {
            refusal.UseJson(Json);
            throw;
        }
    }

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
