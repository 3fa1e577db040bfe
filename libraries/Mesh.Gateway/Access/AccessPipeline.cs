using Mesh.Administration;
using Mesh.Gateway.Configuration;
using Mesh.Gateway.Http;
using Mesh.Upstreams;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.RateLimiting;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Mesh.Gateway.Access;

/// <summary>
/// Authentication, limits and authorization of callers, which each request passes before its route, and the services for them.
/// </summary>
internal static class AccessPipeline
{
    private const string EitherScheme = "either";

    internal static void AddMeshAccess(this IServiceCollection services, GatewayOptions gateway)
    {
        services.TryAddSingleton(new TokenStore([])); // unless the runtime has registered its own
        services.TryAddSingleton(provider => new Audit(
            provider.GetRequiredService<IMeshState>().NodeName,
            string.Empty,
            provider.GetRequiredService<ILoggerFactory>(),
            provider.GetRequiredService<TimeProvider>()));
        services.TryAddSingleton(gateway);
        services.TryAddSingleton<GatewayAccess>();
        AddAuthentication(services, gateway.Jwt);
        services.AddAuthorizationBuilder().SetDefaultPolicy(GatewayPolicies.Fallback).SetFallbackPolicy(GatewayPolicies.Fallback);
        services.AddSingleton<IAuthorizationMiddlewareResultHandler, AuthorizationResultHandler>();
        services.AddRateLimiter(_ => { });
        services.AddOptions<RateLimiterOptions>().Configure<GatewayAccess>(
            (options, access) => CallerLimits.Configure(options, access, gateway.Limits));
    }

    /// <summary>Rejects requests for hosts that are not this gateway's.</summary>
    internal static void UseHostGuard(this WebApplication app)
    {
        var access = app.Services.GetRequiredService<GatewayAccess>();
        var registry = app.Services.GetRequiredService<UpstreamRegistry>;
        app.Use(next => context => access.GuardsHosts && HostGuard.FaultOf(context, registry().Table) is { } fault
            ? ProblemResponse.WriteAsync(context, fault)
            : next(context));
    }

    /// <summary>Rejects forged requests (CSRF, proxied callers) to an embedded gateway that requires no token.</summary>
    internal static void UseEmbeddedGuard(this WebApplication app)
    {
        var access = app.Services.GetRequiredService<GatewayAccess>();
        app.Use(next => context => FaultOf(context) is { } fault ? ProblemResponse.WriteAsync(context, fault) : next(context));

        GatewayFault? FaultOf(HttpContext context) =>
            access.GuardsHosts ? EmbeddedGuard.FaultOfSender(context)
            : access.IsOpen ? EmbeddedGuard.FaultOfOrigin(context.Request)
            : null;
    }

    /// <summary>
    /// Authenticates callers, applies their limits and authorizes them; must come after routing. An open gateway without limits
    /// skips all three.
    /// </summary>
    internal static void UseMeshAccess(this WebApplication app)
    {
        var access = app.Services.GetRequiredService<GatewayAccess>();
        var properties = ((IApplicationBuilder)app).Properties;
        properties["__AuthenticationMiddlewareSet"] = true; // otherwise the host adds both in front of everything, for every request
        properties["__AuthorizationMiddlewareSet"] = true;
        app.UseWhen(_ => !access.IsOpen, closed => closed.UseAuthentication());
        app.UseWhen(_ => access.IsLimited, limited => limited.UseRateLimiter());
        app.UseWhen(_ => !access.IsOpen, closed => closed.UseAuthorization());
    }

    // AddAuthentication would create keys for cookies, and a file with them, at each start.
    private static void AddAuthentication(IServiceCollection services, JwtOptions? jwt)
    {
        services.AddAuthenticationCore(options => options.DefaultScheme = jwt is null ? TokenScheme.Name : EitherScheme);
        services.AddWebEncoders();
        services.TryAddSingleton(TimeProvider.System);
        var builder = new AuthenticationBuilder(services);
        builder.AddScheme<AuthenticationSchemeOptions, TokenScheme>(TokenScheme.Name, null);
        if (jwt is not null)
        {
            builder.AddJwt(jwt);
            builder.AddPolicyScheme(EitherScheme, null, either => either.ForwardDefaultSelector = context =>
                BearerToken.Of(context.Request) is { } token && JwtScheme.HasShape(token) ? JwtScheme.Name : TokenScheme.Name);
        }
    }
}
