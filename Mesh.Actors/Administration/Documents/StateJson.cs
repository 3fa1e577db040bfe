using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Mesh.Administration;

/// <summary>Source-generated JSON of this node's state, in camel case; the gateway and <c>pbm</c> share it.</summary>
[JsonSerializable(typeof(MembersDocument))]
[JsonSerializable(typeof(ServicesDocument))]
[JsonSerializable(typeof(RingDocument))]
[JsonSerializable(typeof(RouteDocument))]
[JsonSerializable(typeof(DecisionsDocument))]
[JsonSerializable(typeof(PlanDocument))]
[JsonSerializable(typeof(RequestDocument))]
[JsonSerializable(typeof(PictureDocument))]
[JsonSerializable(typeof(HappeningDocument))]
[JsonSerializable(typeof(MissedDocument))]
[JsonSerializable(typeof(CertificatesDocument))]
[JsonSerializable(typeof(TopDocument))]
[JsonSerializable(typeof(HotKeysDocument))]
[JsonSerializable(typeof(ReplayDocument))]
[JsonSerializable(typeof(SuspicionsDocument))]
[JsonSerializable(typeof(VerificationDocument))]
internal sealed partial class StateJson : JsonSerializerContext
{
    /// <summary>Escapes only what JSON requires: people read these texts in terminals, and no web page embeds them.</summary>
    internal static StateJson RelaxedEscaping { get; } = new(new JsonSerializerOptions(JsonSerializerDefaults.General)
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    });
}
