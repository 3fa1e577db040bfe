using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Hosting;

/// <summary>The node of a program that a test builds.</summary>
internal static class LoneNode
{
    /// <summary>Sets free ports, and the limits of <see cref="BusyMachine"/>.</summary>
    public static MeshBuilder ForTest(this MeshBuilder mesh, int? port = null) => mesh
        .WithLimitsOfBusyMachine()
        .Set("mesh.node.port", $"{port ?? Ports.Free()}")
        .Set("mesh.node.data-port", "0")
        .Set("petabridge.cmd.port", "0");

    public static MeshBuilder WithLimitsOfBusyMachine(this MeshBuilder mesh) =>
        BusyMachine.Limits.Split('\n').Select(line => line.Split(" = ")).Aggregate(mesh, (all, setting) => all.Set(setting[0], setting[1]));
}
