using Microsoft.Extensions.DependencyInjection;

namespace Mesh;

/// <summary>
/// Adds services to a node whose program does not know them. Each public class that implements it, in a DLL of the folder <c>services</c>
/// beside the program, is created by its constructor without parameters. The DLL has to name this interface itself: a base class of another
/// one is not enough.
/// </summary>
public interface IMeshStartup
{
    /// <summary>Called once for each node of the process, before its host is built.</summary>
    /// <param name="mesh">Adds services, and settings that the deployment can change; in <c>Mesh.Node</c>, those of services only.</param>
    /// <param name="services">Takes what the constructors of the services need.</param>
    void Configure(MeshBuilder mesh, IServiceCollection services);
}
