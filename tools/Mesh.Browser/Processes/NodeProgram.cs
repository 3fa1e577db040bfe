using Mesh.Faults.Networks;

namespace Mesh.Browser.Processes;

/// <summary>A program that is a node.</summary>
/// <param name="ArgumentsOf">Returns the arguments of <c>dotnet</c> for the node at an address.</param>
/// <param name="ReadyPath">Answers with 200 when the node accepts requests.</param>
internal sealed record NodeProgram(Func<NodeAddress, string[]> ArgumentsOf, string ReadyPath)
{
    internal static NodeProgram Node { get; } = new(_ => [Path.Combine(AppContext.BaseDirectory, "Mesh.Node.dll")], "/health/ready");

    /// <summary>The shopping cart, as it was built in its folder.</summary>
    /// <param name="project">That folder.</param>
    /// <param name="all">The addresses of all of its nodes.</param>
    internal static NodeProgram Shop(string project, IEnumerable<NodeAddress> all) => new(
        address =>
        [
            Path.Combine(project, "bin/Debug/net11.0/Shop.dll"),
            "--contentRoot", project,
            "--environment", "Development",
            "--urls", OriginOf(address),
            "--Gateways", string.Join(',', all.Select(OriginOf)),
        ],
        "/mesh/health/ready");

    private static string OriginOf(NodeAddress address) => address.Gateway.GetLeftPart(UriPartial.Authority);
}
