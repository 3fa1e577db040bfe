using Mesh.Gateway.Dashboard.Access;
using Mesh.Workflows;

namespace Mesh.Gateway.Dashboard.Workflows;

/// <summary>The page that shows which steps hold the slots of a limit, and which wait.</summary>
internal static class LimitPages
{
    private const int MaxRows = 100;

    internal static string GetUrl(string name) => OperatorPaths.CreateUrl(OperatorPaths.WorkflowLimit, ("name", name));

    internal static Task ShowAsync(HttpContext context)
    {
        var operations = context.RequestServices.GetService<IWorkflowOperations>();
        var model = new LimitModel(context.Request.Query["name"].FirstOrDefault() ?? "");
        return OperatorPage.ShowAsync<LimitPage>(context, $"workflows limits {model.Name}", token => ReadAsync(operations, model, token));
    }

    private static async Task<(object, PageError?)> ReadAsync(
        IWorkflowOperations? operations, LimitModel model, CancellationToken cancellationToken)
    {
        if (operations is null)
        {
            return (model, WorkflowPages.NoWorkflows);
        }

        try
        {
            return (model with { Status = await operations.GetLimitAsync(model.Name, MaxRows, cancellationToken) }, null);
        }
        catch (MeshException exception)
        {
            return (model, PageErrors.From(exception));
        }
    }
}

/// <summary>What the page of a limit shows.</summary>
internal sealed record LimitModel(string Name)
{
    /// <summary>Null if it could not be read.</summary>
    public LimitStatus? Status { get; init; }
}
