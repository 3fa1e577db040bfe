using Mesh;

namespace Template._1;

/// <summary>The program and its tests both call this class, so the tests run the same services with the same settings.</summary>
public static class MeshSetup
{
    public static void Configure(MeshBuilder mesh) => mesh
        .AddService<ICounter, CounterService>();
}
