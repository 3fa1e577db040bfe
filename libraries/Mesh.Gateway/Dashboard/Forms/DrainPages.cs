using Mesh.Administration;
using Mesh.Gateway.Dashboard.Access;
using Mesh.Gateway.Dashboard.Components;

namespace Mesh.Gateway.Dashboard.Forms;

/// <summary>Drains a node, after a confirmation that has the warning of <c>pbm mesh drain</c>.</summary>
internal static class DrainPages
{
    internal static string GetUrl(string node) => OperatorPaths.CreateUrl(OperatorPaths.Drain, ("node", node));

    internal static void Map(IEndpointRouteBuilder app)
    {
        app.MapGet(OperatorPaths.Drain, ConfirmAsync);
        app.MapForm(OperatorPaths.Drain, Parse);
    }

    private static Task ConfirmAsync(HttpContext context)
    {
        var (model, error) = Read(context, $"{context.Request.Query["node"]}");
        var asks = !context.Request.Query.ContainsKey(OperatorPaths.Result);
        (object, PageError?) page = (model with { Asks = asks && error is null }, asks ? error : null);
        return OperatorPage.ShowAsync<DrainPage>(context, $"GET /{GetUrl(model.Node)}", _ => Task.FromResult(page));
    }

    private static (DrainModel Model, PageError? Error) Read(HttpContext context, string node)
    {
        var work = context.RequestServices.GetRequiredService<WorkServices>();
        var members = context.RequestServices.GetRequiredService<IMeshState>().View.Members;
        var risk = work.FindDrainRisk(node);
        var model = new DrainModel(node, risk, Change.GetFingerprint(members.FirstOrDefault(member => member.Name == node)?.Identity, risk));
        return work.Nodes?.Nodes.Contains(node) == true
            ? (model, null)
            : (model, new(StatusCodes.Status404NotFound, "unknown-node", $"Unknown node: \"{node}\" is not a running member of the cluster."));
    }

    private static (Change?, PageError?) Parse(HttpContext context, IFormCollection form)
    {
        var (model, error) = Read(context, $"{form["node"]}");
        var (node, isUnchanged) = (model.Node, model.Fingerprint == form["confirmed"]);
        var nodes = context.RequestServices.GetRequiredService<WorkServices>().Nodes;
        var own = context.RequestServices.GetRequiredService<IMeshState>().NodeName;
        var client = $"{Viewer.Of(context).Name} at {context.Connection.RemoteIpAddress}, through the dashboard of {own}";
        return (new($"mesh drain {node}", GetUrl(node), (_, token) => DrainAsync(token)), null);

        async Task<ChangeResult> DrainAsync(CancellationToken cancellationToken)
        {
            if (error is not null)
            {
                return ChangeResult.From(error);
            }

            Change.ThrowUnless(isUnchanged, $"{node} has restarted, or the risk of its drain has changed, since the confirmation");
            var answer = await nodes!.AskAsync(node, NodeQueryKinds.Drain, new DrainQuery(true, client), cancellationToken);
            return answer.Value is { } said
                ? new(
                    new($"{node} is draining. In progress: {said.UnderWay}.", ["The node leaves the cluster when that work is finished."]),
                    Detail: "the drain has started")
                : ChangeResult.From(
                    new(StatusCodes.Status502BadGateway, "not-confirmed", $"{node} did not confirm that it is draining: {answer.Fault}"),
                    "unfinished");
        }
    }
}

/// <summary>What the page of a drain shows. The risk is null if no check has found one.</summary>
internal sealed record DrainModel(string Node, string? Risk, string Fingerprint, bool Asks = false);
