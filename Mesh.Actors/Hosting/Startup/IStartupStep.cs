namespace Mesh.Hosting;

/// <summary>A step of another Mesh package that runs after the node's actors have started, and before its services are created.</summary>
internal interface IStartupStep
{
    /// <exception cref="MeshConfigurationException">The node must not start.</exception>
    void Run()
    {
    }

    /// <summary>Runs after <see cref="Run"/>, when the node has opened its store.</summary>
    /// <exception cref="MeshConfigurationException">The node must not start.</exception>
    Task OnStoreOpenedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
