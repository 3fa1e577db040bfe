namespace Mesh.Gateway.Access;

/// <summary>A request feature with the request as the application around an embedded gateway has received it.</summary>
internal sealed class HostRequest(HttpContext host, PathString pathBase, PathString path)
{
    /// <summary>Runs code of the application, which must not see that the gateway has moved its prefix into the path base.</summary>
    internal async Task<T> RunAsync<T>(Func<HttpContext, Task<T>> action)
    {
        var request = host.Request;
        var (gatewayBase, gatewayPath) = (request.PathBase, request.Path);
        (request.PathBase, request.Path) = (pathBase, path);
        try
        {
            return await action(host);
        }
        finally
        {
            (request.PathBase, request.Path) = (gatewayBase, gatewayPath);
        }
    }
}
