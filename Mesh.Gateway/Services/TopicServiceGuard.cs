using Mesh.Configuration;
using Mesh.Gateway.Http;
using Mesh.TypedServices;

namespace Mesh.Gateway.Services;

/// <summary>Keeps HTTP callers from the service that runs topics: there they could forge events, and listen without the scope.</summary>
internal static class TopicServiceGuard
{
    private static readonly GatewayFault Closed = GatewayFault.Rejected(
        Reason.UnknownService,
        $"\"{TopicKey.Service}\" runs topics, and takes no requests over HTTP; wanted GET /v1/events/TOPIC/KEY to listen, or a service "
        + "that publishes. A service of your own with this name is reached through the nodes that offer it.");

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
