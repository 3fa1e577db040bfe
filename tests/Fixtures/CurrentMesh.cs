namespace Mesh.Tests.Support;

/// <summary>Starts test clusters with the defaults that the manual recommends.</summary>
internal static class CurrentMesh
{
    /// <summary>The setting for a test of the values that apply without a level.</summary>
    public const string WithoutLevel = "mesh.defaults = none";

    /// <inheritdoc cref="MeshTestCluster.StartAsync"/>
    public static Task<MeshTestCluster> StartAsync(int nodes, TimeProvider clock, Action<MeshBuilder> configure, MeshTestOptions? options = null) =>
        MeshTestCluster.StartAsync(nodes, clock, mesh => configure(mesh.UseDefaults(MeshDefaults.V1_9)), options);
}
