using Akka.Configuration;
using Mesh.Gateway.Access;
using Mesh.Gateway.Configuration;
using Mesh.Gateway.Hosting;
using Mesh.Hosting;
using Mesh.Primitives;
using Mesh.Upstreams;
using Microsoft.AspNetCore.Http.Timeouts;

namespace Mesh;

/// <summary>Provides an extension method that adds a node's HTTP gateway to an ASP.NET Core application.</summary>
public static class MeshEndpoints
{
    /// <summary>
    /// Maps the node's HTTP API, Prometheus metrics and dashboard under a path prefix. With the default prefix, the paths are
    /// <c>/mesh/v1/services/…</c>, <c>/mesh/metrics</c> and <c>/mesh/</c>.
    /// </summary>
    /// <param name="endpoints">The application. Its host must contain a node (see <see cref="MeshHostBuilderExtensions.AddMesh"/>).</param>
    /// <param name="prefix">The path prefix.</param>
    /// <returns>
    /// A builder for the single endpoint that covers all of these routes. Authorization policies that you add to the endpoint apply in
    /// addition to the gateway's own policies.
    /// </returns>
    /// <remarks>
    /// The gateway uses the settings in <c>mesh.gateway</c>, except for the host, ports and TLS, which come from the application. If no
    /// tokens are configured (<c>mesh.access.tokens</c>, <c>mesh.gateway.jwt</c>), the gateway serves only callers on this machine. It does
    /// so only in the Development environment, and only while the application listens on loopback addresses alone. The setting
    /// <c>mesh.gateway.anonymous = on</c> gives every caller full access.
    /// </remarks>
    /// <exception cref="ArgumentException">The prefix is empty or contains route parameters.</exception>
    /// <exception cref="InvalidOperationException">The host contains no node, because <c>AddMesh</c> was not called.</exception>
    /// <exception cref="MeshConfigurationException">
    /// The gateway's settings are invalid. The exception lists every error and its source.
    /// </exception>
    public static IEndpointConventionBuilder MapMesh(this IEndpointRouteBuilder endpoints, string prefix = "/mesh")
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        ArgumentNullException.ThrowIfNull(prefix);
        prefix = $"/{prefix.Trim('/')}";
        if (prefix == "/" || prefix.AsSpan().ContainsAny("{}*?#"))
        {
            throw new ArgumentException(
                $"The prefix is \"{prefix}\"; it must be a non-empty path without route parameters, such as /mesh.", nameof(prefix));
        }

        var host = endpoints.ServiceProvider;
        var deployment = host.GetService<Deployment>()
            ?? throw new InvalidOperationException(
                "MapMesh requires a Mesh node. Call AddMesh on the host builder before you call MapMesh.");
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
