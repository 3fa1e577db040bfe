using System.Collections.Immutable;
using Akka.Configuration;
using Mesh.Gateway.Access;
using Mesh.Gateway.Configuration;
using Mesh.Gateway.Dashboard.Access;
using Mesh.Gateway.Dashboard.Hosting;
using Mesh.Gateway.Events;
using Mesh.Gateway.Hosting;
using Mesh.Gateway.Http;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.TypedServices;
using Mesh.Upstreams;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http.Timeouts;

namespace Mesh;

/// <summary>Provides extension methods that add a node's HTTP gateway to an ASP.NET Core application.</summary>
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
        prefix = NormalizePrefix(prefix);
        var host = endpoints.ServiceProvider;
        var (gateway, node) = Read(host);
        var app = Build(host, gateway, node);
        var embedded = new EmbeddedGateway(app, servicesOnly: false);
        UpstreamHosting.AddToNode(host, app.Services);
        var dashboard = app.Services.GetRequiredService<DashboardHost>();
        host.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.Register(() => EmbeddedAccess.Judge(
            host,
            app.Services.GetRequiredService<GatewayAccess>(),
            gateway,
            prefix,
            () => RouteOf(host, embedded),
            admitsUsers: gateway.Dashboard && dashboard.Policies is not null));
        return new MeshEndpointBuilder(Map(endpoints, prefix, embedded), host, dashboard);
    }

    /// <summary>Grants the dashboard's roles to the authenticated users who meet your application's authorization policies.</summary>
    /// <param name="builder">The result of <see cref="MapMesh"/>.</param>
    /// <param name="viewerPolicy">The name of the policy for users who can view the dashboard, or null for none.</param>
    /// <param name="operatorPolicy">The name of the policy for users who can also read stored data and make changes, or null for none.</param>
    /// <returns>The same builder.</returns>
    /// <remarks>
    /// Actions are audited under the user's name. Other users need a Mesh token for the dashboard, also in development. The policies do not
    /// change who can use the HTTP API and the metrics. The dashboard protects its forms with the application's Data Protection keys, so
    /// replicas that share those keys need no sticky sessions.
    /// </remarks>
    /// <exception cref="ArgumentException">The builder is not the result of <see cref="MapMesh"/>, or both names are null.</exception>
    /// <exception cref="InvalidOperationException">A policy does not exist, or the dashboard already has policies.</exception>
    public static IEndpointConventionBuilder WithDashboardPolicies(
        this IEndpointConventionBuilder builder, string? viewerPolicy = null, string? operatorPolicy = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        if (builder is not MeshEndpointBuilder mesh)
        {
            throw new ArgumentException("WithDashboardPolicies must be called on the result of MapMesh.", nameof(builder));
        }

        if (viewerPolicy is null && operatorPolicy is null)
        {
            throw new ArgumentException("WithDashboardPolicies requires a viewer policy, an operator policy or both.", nameof(viewerPolicy));
        }

        if (mesh.DashboardHost.Policies is not null)
        {
            throw new InvalidOperationException("WithDashboardPolicies was already called. Pass both policies in one call.");
        }

        var policies = new DashboardPolicies(viewerPolicy, operatorPolicy)
        {
            KeyRing = mesh.HostServices.GetService<IDataProtectionProvider>(),
            ApplicationId = mesh.HostServices.GetApplicationUniqueIdentifier(),
        };
        policies.Validate(mesh.HostServices);
        mesh.DashboardHost.Policies = policies;
        return builder;
    }

    /// <summary>
    /// Maps only the calls of typed services and the listeners of topics, for your application's users. The dashboard, the metrics and the
    /// cluster's state are not exposed. <c>Mesh.Client</c> can use this endpoint.
    /// </summary>
    /// <param name="endpoints">The application. Its host must contain a node (see <see cref="MeshHostBuilderExtensions.AddMesh"/>).</param>
    /// <param name="prefix">The path prefix. The paths are <c>PREFIX/v1/services/…</c> and <c>PREFIX/v1/events/…</c>.</param>
    /// <returns>A builder for the single endpoint that covers these routes.</returns>
    /// <remarks>
    /// The endpoint uses your application's authentication, and ignores the gateway's tokens. It requires an authenticated user who passes
    /// the application's fallback policy, unless you add another policy or <c>AllowAnonymous</c>. Users can listen only to the topics of
    /// <see cref="WithTopics"/>. Unless the endpoint allows anonymous callers, each exposed method, query and topic needs an incoming filter,
    /// <c>[Authorize]</c> or <c>[AllowAnonymous]</c>. Otherwise the application does not start.
    /// </remarks>
    /// <inheritdoc cref="MapMesh" path="/exception"/>
    public static IEndpointConventionBuilder MapMeshServices(this IEndpointRouteBuilder endpoints, string prefix)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        prefix = NormalizePrefix(prefix);
        var host = endpoints.ServiceProvider;
        var (gateway, node) = Read(host);
        var app = Build(host, gateway with { Anonymous = Anonymous.On, Jwt = null, Dashboard = false }, node);
        var route = Map(endpoints, prefix, new EmbeddedGateway(app, servicesOnly: true));
        route.Finally(endpoint =>
        {
            if (endpoint.Metadata.Any(item => item is IAllowAnonymous))
            {
                return;
            }

            if (!endpoint.Metadata.Any(item => item is IAuthorizeData or AuthorizationPolicy))
            {
                if (host.GetService<IAuthenticationSchemeProvider>() is null)
                {
                    endpoint.RequestDelegate = RefuseWithoutAuthenticationAsync; // ASP.NET Core would answer 500, and a client would retry
                    return;
                }

                endpoint.Metadata.Add(new AuthorizeAttribute()); // also makes the request fail if the authorization middleware has not run
                AddFallbackPolicy(endpoint, host.GetRequiredService<IAuthorizationPolicyProvider>());
            }

            endpoint.Metadata.Add(UserEndpoint.Instance);
            ExposureCheck.ThrowIfUnguarded(host, prefix, endpoint.Metadata.OfType<ExposedTopics>().LastOrDefault() ?? ExposedTopics.None);
        });
        return route;
    }

    /// <summary>
    /// Lists the only topics to which the callers of <see cref="MapMeshServices"/> or <see cref="MapMesh"/> can listen. Listeners of any
    /// other topic get status 403. Several calls add up. Without this call, <see cref="MapMeshServices"/> exposes no topic.
    /// </summary>
    /// <typeparam name="TBuilder">The type of the endpoint builder.</typeparam>
    /// <param name="builder">The endpoint, or its group.</param>
    /// <param name="eventTypes">The event types of the topics. Pass none to expose no topic.</param>
    public static TBuilder WithTopics<TBuilder>(this TBuilder builder, params Type[] eventTypes)
        where TBuilder : IEndpointConventionBuilder
    {
        ArgumentNullException.ThrowIfNull(eventTypes);
        var topics = eventTypes.Select(Topic.Identify)
            .Select(topic => KeyValuePair.Create(topic.Name ?? "", topic.Type.GetCustomAttributes(inherit: true).ToImmutableArray()))
            .ToArray();
        var policies = eventTypes.Select(Topic.Identify)
            .Select(topic => KeyValuePair.Create(topic.Name ?? "", EventPolicies.Of(topic.Type, topic.Type)))
            .ToArray();
        ExposureCheck.ThrowIfAuthorizationIsIgnored(topics);
        builder.Add(endpoint =>
        {
            var earlier = endpoint.Metadata.OfType<ExposedTopics>().LastOrDefault() ?? ExposedTopics.None;
            endpoint.Metadata.Add(new ExposedTopics(earlier.Attributes.SetItems(topics), earlier.Policies.SetItems(policies)));
        });
        return builder;
    }

    /// <summary>
    /// Requires the application's fallback policy together with its default policy. ASP.NET Core itself applies the fallback policy only
    /// to endpoints without authorization metadata.
    /// </summary>
    private static void AddFallbackPolicy(EndpointBuilder endpoint, IAuthorizationPolicyProvider policies)
    {
        // Endpoints are built synchronously. The standard provider returns completed tasks.
        if (policies.GetFallbackPolicyAsync().GetAwaiter().GetResult() is not { } fallback)
        {
            return;
        }

        // Schemes are alternatives, so a union of the two lists would admit users whom the fallback policy refuses.
        var standard = policies.GetDefaultPolicyAsync().GetAwaiter().GetResult();
        var schemes = fallback.AuthenticationSchemes.Count > 0 ? fallback.AuthenticationSchemes : standard.AuthenticationSchemes;
        endpoint.Metadata.Add(new AuthorizationPolicy(standard.Requirements.Union(fallback.Requirements), schemes));
    }

    private static Task RefuseWithoutAuthenticationAsync(HttpContext context) => ProblemResponse.WriteAsync(context, new GatewayFault(
        StatusCodes.Status401Unauthorized,
        "unauthenticated",
        "This endpoint requires an authenticated user, but the application has no authentication. Call AddAuthentication and "
        + "AddAuthorization, or add .AllowAnonymous() to MapMeshServices."));

    private static string NormalizePrefix(string prefix)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        prefix = $"/{prefix.Trim('/')}";
        return prefix == "/" || prefix.AsSpan().ContainsAny("{}*?#")
            ? throw new ArgumentException(
                $"The prefix is \"{prefix}\"; it must be a non-empty path without route parameters, such as /mesh.", nameof(prefix))
            : prefix;
    }

    private static WebApplication Build(IServiceProvider host, GatewayOptions gateway, string node)
    {
        var app = EmbeddedServices.Build(host, gateway, node);
        host.GetRequiredService<IHostApplicationLifetime>().ApplicationStopped.Register(() => _ = app.DisposeAsync().AsTask());
        return app;
    }

    private static IEndpointConventionBuilder Map(IEndpointRouteBuilder endpoints, string prefix, EmbeddedGateway embedded) =>
        endpoints.Map($"{prefix}/{{**{EmbeddedGateway.Rest}}}", embedded.AnswerAsync)
            .WithDisplayName("Mesh")
            .WithMetadata(new DisableRequestTimeoutAttribute()) // requests have deadlines, and streams of events have no end
            .WithMetadata(embedded)
            .ExcludeFromDescription();

    private static Endpoint? RouteOf(IServiceProvider host, EmbeddedGateway embedded) =>
        host.GetService<EndpointDataSource>()?.Endpoints
            .FirstOrDefault(endpoint => endpoint.Metadata.GetMetadata<EmbeddedGateway>() == embedded);

    private static (GatewayOptions Gateway, string Node) Read(IServiceProvider host)
    {
        var deployment = host.GetService<Deployment>()
            ?? throw new InvalidOperationException("MapMesh requires a Mesh node. Call AddMesh on the host builder before you call MapMesh.");
        var settings = new SettingsReader(deployment.Settings, Config.Empty);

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
