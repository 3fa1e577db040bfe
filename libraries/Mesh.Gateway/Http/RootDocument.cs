namespace Mesh.Gateway.Http;

/// <summary>The response of <c>/</c> for programs: the paths to begin with. The same for everybody, and nothing about the node.</summary>
/// <param name="Dashboard">The path of the dashboard.</param>
/// <param name="OpenApi">The path of the document that describes the routes.</param>
/// <param name="Ready">The path of the check for load balancers.</param>
internal sealed record RootDocument(string Dashboard, string OpenApi, string Ready)
{
    /// <param name="root">See <see cref="RootPath"/>.</param>
    internal static RootDocument Below(string root) => new(root, $"{root}openapi/v1.json", $"{root}health/ready");
}
