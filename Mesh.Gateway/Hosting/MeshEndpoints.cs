using Akka.Configuration;
using Mesh.Gateway.Access;
using Mesh.Gateway.Configuration;
using Mesh.Gateway.Hosting;
using Mesh.Hosting;
using Mesh.Primitives;
using Mesh.Upstreams;
using Microsoft.AspNetCore.Http.Timeouts;

namespace Mesh;

/// <summary>Adds a node's gateway to an ASP.NET Core application.</summary>
public static class MeshEndpoints
{
    /// <summary>
    /// Maps the node's HTTP API, its metrics for Prometheus and its dashboard below a path: <c>/mesh/v1/services/…</c>,
    /// <c>/mesh/metrics</c>, <c>/mesh/</c>.
    /// </summary>
    /// <param name="endpoints">The application, whose host has a node: see <see cref="MeshHostBuilderExtensions.AddMesh"/>.</param>
    /// <param name="prefix">The path.</param>
    /// <returns>
    /// The single endpoint under which the application sees all these routes. Policies added to it apply in addition to the gateway's own.
    /// </returns>
    /// <remarks>
    /// The settings are those of <c>mesh.gateway</c>, without host, ports and TLS, which are the application's. As long as no tokens are
    /// configured (<c>mesh.access.tokens</c>, <c>mesh.gateway.jwt</c>), only callers on this machine are served, and only in the
    /// environment Development while the application listens on loopback addresses alone; <c>mesh.gateway.anonymous = on</c> lets everybody
    /// do everything.
    /// </remarks>
    /// <exception cref="ArgumentException">The prefix is empty, or has parameters.</exception>
    /// <exception cref="InvalidOperationException">The host has no node.</exception>
    /// <exception cref="MeshConfigurationException">Settings of the gateway can't be used; lists every fault with its source.</exception>
    public static IEndpointConventionBuilder MapMesh(this IEndpointRouteBuilder endpoints, string prefix = "/mesh")
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        ArgumentNullException.ThrowIfNull(prefix);
        prefix = $"/{prefix.Trim('/')}";
        if (prefix == "/" || prefix.AsSpan().ContainsAny("{}*?#"))
        {
            throw new ArgumentException(
                $"The prefix is \"{prefix}\"; it must be a path of its own without parameters, such as /mesh.", nameof(prefix));
        }

        var host = endpoints.ServiceProvider;
        var deployment = host.GetService<Deployment>()
            ?? throw new InvalidOperationException("This host has no node: call AddMesh of its builder before.");
        var (gateway, node) = Read(deployment.Settings);
        var app = EmbeddedServices.Build(host, gateway, node);
        var embedded = new EmbeddedGateway(app);
        var tools = host.GetRequiredService<UpstreamTools>();
        tools.Prober = app.Services.GetRequiredService<IInstanceProber>;
        tools.Resolver = app.Services.GetRequiredService<INameResolver>;

        var route = endpoints.Map($"{prefix}/{{**{EmbeddedGateway.Rest}}}", embedded.AnswerAsync)
            .WithDisplayName("Mesh")
            .WithMetadata(new DisableRequestTimeoutAttribute()) // requests have deadlines, and streams of events have no end
            .WithMetadata(embedded)
            .ExcludeFromDescription();

        var lifetime = host.GetRequiredService<IHostApplicationLifetime>();
        lifetime.ApplicationStarted.Register(() =>
            EmbeddedAccess.Judge(host, app.Services.GetRequiredService<GatewayAccess>(), gateway, prefix, () => RouteOf(host, embedded)));
        lifetime.ApplicationStopped.Register(() => _ = app.DisposeAsync().AsTask());
        return route;
    }

    private static Endpoint? RouteOf(IServiceProvider host, EmbeddedGateway embedded) =>
        host.GetService<EndpointDataSource>()?.Endpoints
            .FirstOrDefault(endpoint => endpoint.Metadata.GetMetadata<EmbeddedGateway>() == embedded);

    private static (GatewayOptions Gateway, string Node) Read(Config deployment)
    {
        var settings = new SettingsReader(deployment, Config.Empty);

        // Browsers share cookies between ports, and the dashboard names its own by the gateway's: this one is the node's alone.
        var gateway = GatewayOptions.ReadEmbedded(settings, settings.Number("mesh.node.port", 1, 65_535));
        if (!settings.Faults.IsEmpty)
        {
            throw new MeshConfigurationException(settings.Faults);
        }

        var name = settings.Text("mesh.node.name");
        return (gateway, name.Length > 0 ? name : Environment.MachineName);
    }
}
