namespace Mesh.Gateway.Http;

/// <summary>Where the gateway's own paths begin: <c>/</c>, or the prefix that an application has given it.</summary>
internal static class RootPath
{
    /// <summary>Returns the path, with a slash at its end.</summary>
    internal static string Of(HttpContext? context) => $"{context?.Request.PathBase.ToUriComponent()}/";
}
