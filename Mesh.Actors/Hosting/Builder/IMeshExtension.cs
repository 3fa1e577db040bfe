using Mesh.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>A feature from another Mesh package, such as workflows.</summary>
internal interface IMeshExtension
{
    /// <summary>Reads the feature's settings, and registers its objects. Called once, before the node's services are registered.</summary>
    /// <exception cref="MeshConfigurationException">A setting is invalid.</exception>
    void AddTo(IServiceCollection services, Deployment deployment, MeshOptions options);
}
