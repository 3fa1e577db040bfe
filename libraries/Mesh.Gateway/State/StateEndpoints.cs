using Mesh.Administration;
using Mesh.Gateway.Access;
using Mesh.Gateway.Http;
using Mesh.Membership;

namespace Mesh.Gateway.State;

/// <summary>The state of this node as JSON: members, services, rings and routes. Reads published snapshots, and never waits.</summary>
internal static class StateEndpoints
{
    internal static void Map(IEndpointRouteBuilder app, Func<IMeshState> state)
    {
        app.MapGet("/v1/members", (RequestDelegate)(context => MembersAsync(context, state()))).WithMetadata(GatewayPolicies.Read);
        app.MapGet("/v1/services", (RequestDelegate)(context => ServicesAsync(context, state()))).WithMetadata(GatewayPolicies.Read);
        app.MapGet("/v1/rings/{service}", (RequestDelegate)(context => RingAsync(context, state()))).WithMetadata(GatewayPolicies.Read);
        app.MapGet("/v1/routes/{service}/{key}", (RequestDelegate)(context => RouteAsync(context, state())))
            .WithMetadata(GatewayPolicies.Read);
    }

    private static Task MembersAsync(HttpContext context, IMeshState state) =>
        StateResponse.WriteAsync(context, MembersDocument.Of(state), StateJson.RelaxedEscaping.MembersDocument);

    private static Task ServicesAsync(HttpContext context, IMeshState state) =>
        StateResponse.WriteAsync(context, ServicesDocument.Of(state), StateJson.RelaxedEscaping.ServicesDocument);

    private static Task RingAsync(HttpContext context, IMeshState state)
    {
        var name = ServiceOf(context);
        return state.View.Services.TryGetValue(name, out var service)
            ? StateResponse.WriteAsync(
                context, RingDocument.Of(state, service), StateJson.RelaxedEscaping.RingDocument)
            : ProblemResponse.WriteAsync(context, UnknownService(name, state.View));
    }

    private static Task RouteAsync(HttpContext context, IMeshState state)
    {
        if (!PathKey.TryRead(context, out var key, out var fault))
        {
            return ProblemResponse.WriteAsync(context, fault);
        }

        var name = ServiceOf(context);
        return state.Explain(name, key) is { } explanation
            ? StateResponse.WriteAsync(
                context, RouteDocument.Of(state, explanation), StateJson.RelaxedEscaping.RouteDocument)
            : ProblemResponse.WriteAsync(context, UnknownService(name, state.View));
    }

    private static string ServiceOf(HttpContext context) => (string)context.Request.RouteValues["service"]!;

    private static GatewayFault UnknownService(string name, MeshView view)
    {
        var known = view.Services.Count == 0
            ? "The cluster currently has no services"
            : $"Available services: {string.Join(", ", view.Services.Keys.Order(StringComparer.Ordinal))}";
        return GatewayFault.Rejected(Reason.UnknownService, $"No member offers a service \"{name}\". {known}.");
    }
}
