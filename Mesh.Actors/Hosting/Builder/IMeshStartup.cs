using Microsoft.Extensions.DependencyInjection;

namespace Mesh;

/// <summary>Adds services to a node from a plug-in assembly, without rebuilding the node's application.</summary>
/// <remarks>
/// Put the assembly into the <c>services</c> folder next to the application. Mesh creates each public class that implements this interface
/// by calling its parameterless constructor. The assembly must reference this interface directly. Inheriting the interface from a base
/// class in another assembly is not enough.
/// </remarks>
public interface IMeshStartup
{
    /// <summary>
    /// Adds the plug-in's services. Mesh calls this method once for each node in the process, before the node's host is built.
    /// </summary>
    /// <param name="mesh">
    /// Adds Mesh services, and settings that the deployment can override. In <c>Mesh.Node</c>, only the settings of services can be
    /// changed.
    /// </param>
    /// <param name="services">The dependency injection container. Register the dependencies of your services here.</param>
    void Configure(MeshBuilder mesh, IServiceCollection services);
}
