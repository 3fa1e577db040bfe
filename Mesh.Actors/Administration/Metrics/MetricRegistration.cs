using Mesh.Inspection;
using Mesh.Remoting;
using Mesh.Transport;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace Mesh.Administration;

/// <summary>Registers the metrics of a node.</summary>
internal static class MetricRegistration
{
    public static void AddMeshTelemetry(this IServiceCollection services)
    {
        services.AddMetrics();
        services.AddSingleton<IRefusingPort>(provider => provider.GetRequiredService<ManagedNode>().Plane);
        services.AddSingleton<IRefusingPort>(provider => provider.GetRequiredService<RemotingSetup>());
        services.AddSingleton<IRefusingPort>(provider => provider.GetRequiredService<PbmConnectionHandler>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IHostedService, MeshInstruments>());
    }
}
