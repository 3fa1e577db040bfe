using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Mesh.Gateway.Http;

/// <summary>The JSON that the gateway writes, without reflection and with names in camel case.</summary>
[JsonSerializable(typeof(Problem))]
[JsonSerializable(typeof(HealthDocument))]
[JsonSerializable(typeof(ChangeDocument))]
[JsonSerializable(typeof(RootDocument))]
internal sealed partial class GatewayJson : JsonSerializerContext
{
    /// <summary>Escapes only what JSON requires, because people read these bodies in terminals, and no page embeds them.</summary>
    internal static GatewayJson RelaxedEscaping { get; } = new(new JsonSerializerOptions(JsonSerializerDefaults.General)
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    });
}
