using System.Collections.Immutable;
using System.Net;
using Mesh.Gateway.Access;
using Mesh.Gateway.Http;
using Mesh.Identity;
using Mesh.Primitives;

namespace Mesh.Gateway.State;

/// <summary><c>/health/live</c> and <c>/health/ready</c>.</summary>
/// <remarks>They respond to all callers; untrusted ones get only the status.</remarks>
internal static class HealthEndpoints
{
    private static readonly string[] Methods = [HttpMethods.Get, HttpMethods.Head];

    /// <summary>Maps both.</summary>
    /// <param name="app">The gateway.</param>
    /// <param name="state">Returns the node's state.</param>
    /// <param name="access">Whether callers are authenticated.</param>
    /// <param name="trustsLoopback">Whether anonymous callers from this machine are trusted with the details.</param>
    internal static void Map(IEndpointRouteBuilder app, Func<IMeshState> state, GatewayAccess access, bool trustsLoopback)
    {
        app.MapMethods("/health/live", Methods, context => LiveAsync(context, state(), MayKnow(context)))
            .AllowAnonymous().DisableRateLimiting();
        app.MapMethods("/health/ready", Methods, context => ReadyAsync(context, state(), MayKnow(context)))
            .AllowAnonymous().DisableRateLimiting();

        bool MayKnow(HttpContext context) =>
            access.IsOpen
            || (trustsLoopback && IsFromHere(context.Connection.RemoteIpAddress))
            || CallerIdentity.Of(context)?.Caller.Scopes.Allows(new(AccessScope.Read)) == true;
    }

    private static bool IsFromHere(IPAddress? address) => address is null || Loopback.Has(address);

    // Live only means that the process responds: restarting a node that is merely cut off would not help it.
    private static Task LiveAsync(HttpContext context, IMeshState state, bool mayKnow) =>
        StateResponse.WriteAsync(context, new("live", mayKnow ? state.NodeName : null, null), GatewayJson.RelaxedEscaping.HealthDocument);

    private static Task ReadyAsync(HttpContext context, IMeshState state, bool mayKnow)
    {
        var readiness = state.Readiness;
        ImmutableArray<CheckDocument>? checks = mayKnow ? [.. readiness.Checks.Select(CheckDocument.Of)] : null;
        if (readiness.IsReady)
        {
            return StateResponse.WriteAsync(
                context, new("ready", mayKnow ? state.NodeName : null, checks), GatewayJson.RelaxedEscaping.HealthDocument);
        }

        var detail = mayKnow
            ? $"Node {state.NodeName} is not accepting requests: {string.Join(" ", readiness.Faults)}"
            : "The node is not accepting requests.";
        return ProblemResponse.WriteAsync(
            context,
            new GatewayFault(StatusCodes.Status503ServiceUnavailable, "not-ready", detail),
            mayKnow ? readiness.Faults : null,
            checks);
    }
}
