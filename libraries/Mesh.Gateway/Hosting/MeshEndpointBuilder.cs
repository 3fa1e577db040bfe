using Mesh.Gateway.Dashboard.Hosting;

namespace Mesh.Gateway.Hosting;

/// <summary>The result of <c>MapMesh</c>, for settings that must be checked at startup. Conventions may run only on the first request.</summary>
internal sealed record MeshEndpointBuilder(IEndpointConventionBuilder Route, IServiceProvider HostServices, DashboardHost DashboardHost)
    : IEndpointConventionBuilder
{
    /// <inheritdoc/>
    public void Add(Action<EndpointBuilder> convention) => Route.Add(convention);

    /// <inheritdoc/>
    public void Finally(Action<EndpointBuilder> finallyConvention) => Route.Finally(finallyConvention);
}
