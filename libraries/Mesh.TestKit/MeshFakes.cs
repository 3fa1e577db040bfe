namespace Mesh;

/// <summary>Extension methods that replace services with fakes or mocks in tests.</summary>
public static class MeshFakes
{
    /// <summary>
    /// Adds a service that one object implements for all keys on all nodes. Calls are serialized as usual, so the object receives copies of
    /// the arguments, and callers receive copies of the results.
    /// </summary>
    /// <param name="mesh">The builder to which the service is added.</param>
    /// <param name="fake">The object that handles the calls. Its methods can be called concurrently. Mesh never disposes of it.</param>
    /// <typeparam name="T">The contract of the service.</typeparam>
    /// <exception cref="ArgumentException">A service with the same name has already been added.</exception>
    public static MeshBuilder AddFake<T>(this MeshBuilder mesh, T fake)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(mesh);
        ArgumentNullException.ThrowIfNull(fake);
        return mesh.AddFake(typeof(T), fake);
    }
}
