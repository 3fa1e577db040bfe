using Mesh.Configuration;
using Mesh.Gateway.Http;
using Mesh.Hosting;
using Mesh.Keys;

namespace Mesh.Gateway.Services;

/// <summary>Keeps HTTP callers from the service that runs topics: there they could forge events, and listen without the scope.</summary>
internal static class TopicServiceGuard
{
    private static readonly GatewayFault Closed = GatewayFault.Rejected(
        Reason.UnknownService,
        $"\"{TopicKey.Service}\" is the internal service for topics, and accepts no HTTP requests. "
        + "To listen, use GET /v1/events/TOPIC/KEY. To publish, call a service that publishes the event. "
        + "If your own service has this name, call it through a node that offers it.");

    /// <summary>Guards a route that has the parameter <c>service</c>.</summary>
    internal static RequestDelegate Before(RequestDelegate answer) => context =>
        context.Request.RouteValues["service"] is TopicKey.Service && !IsUsers(context.RequestServices.GetRequiredService<IMeshState>())
            ? ProblemResponse.WriteAsync(context, Closed)
            : answer(context);

    /// <summary>Whether a user's service has the name. A node that only routes can't tell it from Mesh's own, and refuses.</summary>
    private static bool IsUsers(IMeshState state) =>
        state.DefinitionOf(TopicKey.Service).Type is { } type
        && type != typeof(TopicService)
        && !state.View.Members.Any(member => member.Roles.Any(role => role.StartsWith(NodeRoles.EventsPrefix, StringComparison.Ordinal)));
}
