using System.Collections.Immutable;
using System.Diagnostics;
using System.Globalization;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Http;

/// <summary>A server that answers <c>POST PATH/KEY</c> with the body, and how to start it.</summary>
/// <param name="Name">Its name in tables.</param>
/// <param name="Description">What it is.</param>
/// <param name="StartInfo">Describes how to start it. Takes the first of ten free ports, which is the one that it serves on.</param>
internal sealed record HttpServer(string Name, string Description, Func<int, ProcessStartInfo> StartInfo)
{
    /// <summary>The path before the key.</summary>
    internal string Path { get; init; } = "/v1/services/echo/";

    /// <summary>A node of Mesh with its gateway.</summary>
    internal static HttpServer Gateway { get; } = new(
        "mesh-gateway",
        "Mesh.Node, one node, default settings (workstation GC): requests to the echo service through the gateway",
        StartNode);

    /// <summary>Kestrel with an echo and nothing else.</summary>
    internal static HttpServer Kestrel { get; } = new(
        "kestrel",
        "Kestrel with an echo and nothing else (server GC, the default of ASP.NET Core)",
        port => LocalProgram.StartInfo(KestrelVerb.Arguments(port)));

    internal static ImmutableArray<HttpServer> All { get; } = [Gateway, Kestrel];

    private static ProcessStartInfo StartNode(int port)
    {
        var start = LocalProgram.Of("Mesh.Node.dll", []);
        start.Environment["MESH_GATEWAY_PORT"] = Text(port);
        start.Environment["MESH_PORT"] = Text(port + 1);
        start.Environment["MESH_DATA_PORT"] = Text(port + 2);
        start.Environment["MESH_PBM_PORT"] = Text(port + 3);
        return start;
    }

    private static string Text(int port) => port.ToString(CultureInfo.InvariantCulture);
}
