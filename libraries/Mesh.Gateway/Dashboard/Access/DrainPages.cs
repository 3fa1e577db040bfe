using Mesh.Administration;
using Mesh.Gateway.Access;
using Mesh.Gateway.Dashboard.Components;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Mesh.Gateway.Dashboard.Access;

/// <summary>Drains a node: asks for confirmation first, and audits the drain before it begins.</summary>
internal static class DrainPages
{
    /// <summary>The path of the page.</summary>
    internal const string Path = "/drain";

    internal static void Map(IEndpointRouteBuilder app) => app.MapPost(Path, AnswerAsync);

    private static async Task AnswerAsync(HttpContext context)
    {
        if (await AntiforgeryForm.ValidateAndReadAsync(context) is not { } form)
        {
            return;
        }

        var viewer = context.RequestServices.GetRequiredService<DashboardAccess>().Of(context.User);
        if (!viewer.MayDrain)
        {
            GatewayAudit.Refused(context, "the caller does not have the scope mesh.operator");
            await ShowAsync(
                context,
                StatusCodes.Status403Forbidden,
                "",
                $"The node was not drained. To drain a node, {viewer.OperatorHint}.",
                false);
            return;
        }

        var (node, queryClient) = (form["node"].ToString(), context.RequestServices.GetService<INodeQueryClient>());
        if (queryClient is null || !queryClient.Nodes.Contains(node))
        {
            await ShowAsync(
                context,
                StatusCodes.Status404NotFound,
                node,
                $"This node does not know a node \"{node}\". Try the dashboard of another node.",
                false);
            return;
        }

        await (form["confirmed"] == "yes"
            ? DrainAsync(context, queryClient, node)
            : ShowAsync(context, StatusCodes.Status200OK, node, DrainRisk.Of(context.RequestServices, node), true));
    }

    private static async Task DrainAsync(HttpContext context, INodeQueryClient queryClient, string node)
    {
        var (action, fault) = GatewayAudit.Begin(context, $"mesh drain {node}");
        if (action is null)
        {
            await ShowAsync(
                context, StatusCodes.Status503ServiceUnavailable, node,
                    $"{node} was not drained, because the action cannot be audited: {fault}", false);
            return;
        }

        var own = context.RequestServices.GetRequiredService<IMeshState>().NodeName;
        var client = $"{CallerIdentity.Of(context)?.Caller.Name} at {context.Connection.RemoteIpAddress}, through the dashboard of {own}";
        var answer = await queryClient.AskAsync(node, NodeQueryKinds.Drain, new DrainQuery(true, client), context.RequestAborted);
        if (answer.Value is { } said)
        {
            action.End("done", "the drain has started");
            await ShowAsync(
                context,
                StatusCodes.Status200OK,
                node,
                $"{node} is draining. In progress: {said.UnderWay}. The node leaves the cluster when that work is finished.",
                false);
            return;
        }

        action.End("unfinished", answer.Fault);
        await ShowAsync(
            context, StatusCodes.Status502BadGateway, node, $"{node} did not confirm that it is draining: {answer.Fault}", false);
    }

    private static Task ShowAsync(HttpContext context, int status, string node, string? said, bool asks) =>
        new RazorComponentResult<DrainPage>(new Dictionary<string, object?> { ["Node"] = node, ["Said"] = said, ["Asks"] = asks })
        {
            StatusCode = status,
            PreventStreamingRendering = true,
        }.ExecuteAsync(context);
}
