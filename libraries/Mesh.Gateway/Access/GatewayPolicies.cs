using Mesh.Gateway.Http;
using Mesh.Identity;
using Microsoft.AspNetCore.Authorization;

namespace Mesh.Gateway.Access;

/// <summary>
/// The authorization policies of routes. A route without one is open to all authenticated callers, whatever their scopes.
/// </summary>
internal static class GatewayPolicies
{
    /// <summary>Requests to the service that the route names.</summary>
    internal static AuthorizationPolicy Invoke { get; } = Of(AccessScope.Invoke, Service);

    /// <summary>Queries of the service that the route names.</summary>
    internal static AuthorizationPolicy Query { get; } = Of(AccessScope.Query, Service);

    /// <summary>Requests to the upstream that the route names.</summary>
    internal static AuthorizationPolicy Forward { get; } = Of(AccessScope.Forward, Service);

    /// <summary>Requests to the upstream that the host names.</summary>
    internal static AuthorizationPolicy ForwardByHost { get; } = Of(AccessScope.Forward, HostRoute.UpstreamOf);

    /// <summary>The events of the topic that the route names.</summary>
    internal static AuthorizationPolicy Listen { get; } = Of(AccessScope.Listen, context => context.Request.RouteValues["topic"] as string);

    /// <summary>Changes of upstreams.</summary>
    internal static AuthorizationPolicy Admin { get; } = Of(AccessScope.Admin);

    /// <summary>Reading the state of a node.</summary>
    internal static AuthorizationPolicy Read { get; } = Of(AccessScope.Read);

    /// <summary>Routes without a policy of their own, and routes that do not exist.</summary>
    internal static AuthorizationPolicy Fallback { get; } = new AuthorizationPolicyBuilder().RequireAuthenticatedUser().Build();

    private static AuthorizationPolicy Of(string kind, Func<HttpContext, string?>? target = null) =>
        new([new ScopeRequirement(kind, target)], []);

    private static string? Service(HttpContext context) => context.Request.RouteValues["service"] as string;
}
