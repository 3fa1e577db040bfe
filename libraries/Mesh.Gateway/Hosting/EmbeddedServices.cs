using System.Diagnostics.Metrics;
using System.Text;
using Mesh.Administration;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.Gateway.Configuration;
using Mesh.Gateway.Dashboard.Forms;
using Mesh.Gateway.Dashboard.Hosting;
using Mesh.Gateway.Forwarding;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Upstreams;
using Mesh.Workflows;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Options;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;

namespace Mesh.Gateway.Hosting;

/// <summary>Builds the gateway's own application inside a user's application.</summary>
internal static class EmbeddedServices
{
    /// <summary>Builds the application; it is never started, because it has no server.</summary>
    /// <param name="host">The services of the application that it is in, with a node.</param>
    /// <param name="gateway">The gateway's options.</param>
    /// <param name="node">The node's name.</param>
    internal static WebApplication Build(IServiceProvider host, GatewayOptions gateway, string node)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ApplicationName = "Mesh.Gateway" });
        builder.Services.AddRoutingCore();
        builder.Services.AddSingleton<IServer>(new InnerServer());
        Share(builder.Services, host);
        builder.Services.AddMeshGateway(gateway);
        builder.Services.ConfigureOpenTelemetryMeterProvider(metrics => metrics.ConfigureResource(resource => resource.AddService(
            "mesh", serviceVersion: MeshVersion.Current,
            autoGenerateServiceInstanceId: false, serviceInstanceId: node)));
        return builder.Build();
    }

    private static void Share(IServiceCollection services, IServiceProvider host)
    {
        // As instances, because the application disposes of what a factory creates.
        services.AddSingleton(host.GetRequiredService<ILoggerFactory>());
        services.AddSingleton(host.GetRequiredService<IHostApplicationLifetime>());
        services.AddSingleton(host.GetRequiredService<TimeProvider>());
        services.AddSingleton(host.GetRequiredService<IMeterFactory>());
        services.AddSingleton(host.GetRequiredService<TokenStore>());
        services.AddSingleton(host.GetRequiredService<Deployment>());
        services.AddSingleton(host.GetRequiredService<NodeModules>());
        services.AddSingleton(new StateBrowser(host));
        services.AddSingleton(new WorkServices(host));

        // Headers keep their bytes only if they are written as the application's server has read them.
        services.AddSingleton(provider =>
        {
            var server = host.GetService<IOptions<KestrelServerOptions>>()?.Value;
            return new InstanceTransport(
                provider.GetRequiredService<HttpOptions>(),
                encodingOf: header => server?.RequestHeaderEncodingSelector(header) ?? Encoding.UTF8);
        });

        // Resolving these starts the node's own parts, which is too early while the host is being built. The disposable ones tolerate being
        // disposed of twice.
        Defer<MeshOptions>();
        Defer<MeshClient>();
        Defer<IMeshState>();
        Defer<Audit>();
        Defer<IClusterSnapshotSource>();
        Defer<TypedServiceSet>();
        Defer<Listeners>();
        Defer<CallPipeline>();
        Defer<QueryDispatcher>();
        Defer<INodeQueryClient>();
        if (host.GetService<IServiceProviderIsService>()?.IsService(typeof(IWorkflowOperations)) == true)
        {
            Defer<IWorkflowOperations>();
        }

        void Defer<T>()
            where T : class => services.AddSingleton(_ => host.GetRequiredService<T>());
    }
}
