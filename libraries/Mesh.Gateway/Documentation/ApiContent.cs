using Microsoft.OpenApi;

namespace Mesh.Gateway.Documentation;

/// <summary>Creates the content of a request body or a response.</summary>
internal static class ApiContent
{
    public static Dictionary<string, IOpenApiMediaType> Create(string mediaType, IOpenApiSchema schema) =>
        new() { [mediaType] = new OpenApiMediaType { Schema = schema } };
}
