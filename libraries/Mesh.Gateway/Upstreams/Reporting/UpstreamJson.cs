using System.Text.Json.Serialization;
using Mesh.Administration;

namespace Mesh.Upstreams;

/// <summary>Source-generated JSON of the upstreams. The HTTP API and <c>pbm</c> share it.</summary>
[JsonSerializable(typeof(UpstreamsDocument))]
[JsonSerializable(typeof(UpstreamDocument))]
internal sealed partial class UpstreamJson : JsonSerializerContext
{
    /// <inheritdoc cref="StateJson.RelaxedEscaping"/>
    internal static UpstreamJson RelaxedEscaping { get; } = new(new(StateJson.RelaxedEscaping.Options));
}
