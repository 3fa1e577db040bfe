using System.Security.Claims;
using Mesh.Contracts;
using Mesh.Gateway.Events;
using Mesh.Gateway.Http;
using Mesh.Keys;
using Mesh.Telemetry;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;

namespace Mesh.Gateway.Hosting;

/// <summary>
/// Authenticates a request with each scheme that a policy of this node's services or topics names, and adds the results to the request
/// context. Policies are evaluated on the key's node, which has no HTTP request to authenticate. Thread-safe.
/// </summary>
/// <param name="claimTypes">The claims to pass on. See <see cref="MeshUser.From"/>.</param>
internal sealed class SchemeAuthentication(string[] claimTypes)
{
    private volatile string[]? _schemes; // found on first use
    private ThrottledLog? _log;

    /// <summary>Must run inside the context that has the request's <see cref="MeshUser"/>.</summary>
    internal Task RunAsync(HttpContext http, RequestDelegate next) => _schemes is [] ? next(http) : AuthenticateAsync(http, next);

    private static async Task<string[]> FindSchemesAsync(IServiceProvider services)
    {
        if (services.GetService<CallPipeline>() is null || services.GetService<IAuthenticationSchemeProvider>() is not { } known)
        {
            return [];
        }

        var ofMethods = services.GetRequiredService<TypedServiceSet>().All
            .SelectMany(service => service.Contract.Methods.SelectMany(method => service.Class.GetAttributes(method)));
        var policies = services.GetRequiredService<IAuthorizationPolicyProvider>();
        var schemes = new HashSet<string>();
        foreach (var attribute in ofMethods.Concat(EventTypeCatalog.Attributes.Values.SelectMany(topic => topic))
            .Where(AttributePolicy.Restricts))
        {
            try
            {
                schemes.UnionWith((await AttributePolicy.CombineAsync(policies, [attribute])).AuthenticationSchemes);
            }
            catch (InvalidOperationException)
            {
                // The policy does not exist. Only the calls that need it must fail.
            }
        }

        return [.. (await known.GetAllSchemesAsync()).Select(scheme => scheme.Name).Where(schemes.Contains)];
    }

    private async Task AuthenticateAsync(HttpContext http, RequestDelegate next)
    {
        var schemes = _schemes ??= await FindSchemesAsync(http.RequestServices);
        var users = new List<SchemeUser>();
        foreach (var scheme in schemes)
        {
            if (await FindUserAsync(http, scheme) is { } principal)
            {
                users.Add(new(scheme, IsSameUser(principal, http.User) ? null : MeshUser.From(principal, claimTypes)));
            }
        }

        RequestContext? extended;
        try
        {
            extended = schemes.Length == 0 ? null : CreateContext(http, new(SchemeUsers.HashCurrentUser(), users));
        }
        catch (ArgumentException tooLarge) // without the results, the user's scheme would be unknown
        {
            await ProblemResponse.WriteAsync(http, GatewayFault.Rejected(Reason.TooLarge, tooLarge.Message));
            return;
        }

        var context = AmbientContext.Begin(extended);
        try
        {
            await next(http);
        }
        finally
        {
            context?.End();
        }
    }

    /// <summary>Most requests do not need the scheme, so an outage of its identity provider must not fail them.</summary>
    private async Task<ClaimsPrincipal?> FindUserAsync(HttpContext http, string scheme)
    {
        try
        {
            return (await http.AuthenticateAsync(scheme)).Principal;
        }
        catch (Exception exception) when (!http.RequestAborted.IsCancellationRequested)
        {
            _log ??= new(
                http.RequestServices.GetRequiredService<ILoggerFactory>().CreateLogger("Mesh.Gateway"),
                http.RequestServices.GetService<TimeProvider>() ?? TimeProvider.System);
            _log.Of(scheme).SchemeFailed(exception, scheme);
            return null;
        }
    }

    private static bool IsSameUser(ClaimsPrincipal first, ClaimsPrincipal second) => second.Identity is { IsAuthenticated: true }
        && first.Claims.Select(claim => (claim.Type, claim.Value)).SequenceEqual(second.Claims.Select(claim => (claim.Type, claim.Value)));

    private static RequestContext CreateContext(HttpContext http, SchemeUsers results) =>
        http.RequestServices.GetRequiredService<CallPipeline>().ContextTypes.Get<SchemeUsers>().AddTo(AmbientContext.Current, results);
}
