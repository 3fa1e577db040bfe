using System.Collections;
using System.Diagnostics.CodeAnalysis;
using Microsoft.OpenApi;

namespace Mesh.Gateway.Documentation;

/// <summary>Sets the content of a request body or a response, in a way that works with Microsoft.OpenApi 2 and 3.</summary>
/// <remarks>Version 3, which ASP.NET Core 11 needs, changes the type of <c>Content</c>. A direct use of that property would fail there.</remarks>
internal static class ApiContent
{
    /// <summary>Replaces the content with one media type, and returns the owner.</summary>
    public static T WithContent<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicProperties)] T>(
        this T owner, string mediaType, IOpenApiSchema schema)
        where T : IOpenApiDescribedElement
    {
        var property = typeof(T).GetProperty("Content")!;
        var content = (IDictionary)Activator.CreateInstance(typeof(Dictionary<,>).MakeGenericType(property.PropertyType.GenericTypeArguments))!;
        content[mediaType] = new OpenApiMediaType { Schema = schema };
        property.SetValue(owner, content);
        return owner;
    }
}
