namespace Mesh;

/// <summary>Puts objects of a test in place of services.</summary>
public static class MeshFakes
{
    /// <summary>
    /// Lets an object answer for a service, whatever the key and the node. Calls reach it by the network: arguments and results are copies.
    /// </summary>
    /// <param name="mesh">The services of the cluster.</param>
    /// <param name="fake">Its methods may be called at the same time. It is never disposed of.</param>
    /// <typeparam name="T">The contract.</typeparam>
    /// <exception cref="ArgumentException">Another service has that name.</exception>
    public static MeshBuilder AddFake<T>(this MeshBuilder mesh, T fake)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(mesh);
        ArgumentNullException.ThrowIfNull(fake);
        return mesh.AddFake(typeof(T), fake);
    }
}
