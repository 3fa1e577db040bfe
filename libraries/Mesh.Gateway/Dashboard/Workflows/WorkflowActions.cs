using Mesh.Gateway.Access;
using Mesh.Gateway.Dashboard.Access;
using Mesh.Gateway.Http;
using Mesh.Workflows;

namespace Mesh.Gateway.Dashboard.Workflows;

/// <summary>
/// Resumes, retries, cancels or terminates an instance. Asks before an action that cannot be undone, and audits each action before it
/// begins.
/// </summary>
internal static class WorkflowActions
{
    internal const string Path = "/workflows/action";
    internal const string Resume = "resume";
    internal const string Retry = "retry";
    internal const string Cancel = "cancel";
    internal const string Terminate = "terminate";

    internal static void Map(IEndpointRouteBuilder app) => app.MapPost(Path, AnswerAsync);

    private static async Task AnswerAsync(HttpContext context)
    {
        if (await AntiforgeryForm.ValidateAndReadAsync(context) is not { } form)
        {
            return;
        }

        var viewer = context.RequestServices.GetRequiredService<DashboardAccess>().Of(context.User);
        if (!viewer.MayManageWorkflows)
        {
            GatewayAudit.Refused(context, "the caller does not have the scope mesh.operator");
            await OperatorPage.ShowErrorAsync(context, "Access denied", new(
                StatusCodes.Status403Forbidden,
                "forbidden",
                $"The instance was not changed. Use pbm workflows, or {viewer.OperatorHint}."));
            return;
        }

        var request = new ActionModel(new($"{form["service"]}", $"{form["key"]}"), $"{form["verb"]}");
        var operations = context.RequestServices.GetService<IWorkflowOperations>();
        if (operations is null || request.Error is not null)
        {
            await OperatorPage.ShowErrorAsync(context, "Invalid request", request.Error ?? WorkflowPages.NoWorkflows);
            return;
        }

        if (request.Verb != Resume && form["confirmed"] != "yes")
        {
            await OperatorPage.RenderAsync<ActionPage>(context, error: null, new() { ["Model"] = request });
            return;
        }

        var reason = request.Verb == Terminate && $"{form["reason"]}".Trim() is { Length: > 0 } text ? text : null;
        if (await RunAuditedAsync(context, operations, request, reason) is { } error)
        {
            await OperatorPage.RenderAsync<ActionPage>(context, error, new() { ["Model"] = request });
            return;
        }

        // After a redirect, reloading the page does not repeat the action.
        context.Response.StatusCode = StatusCodes.Status303SeeOther;
        context.Response.Headers.Location = RootPath.Of(context) + request.Address.Url;
    }

    private static async Task<PageError?> RunAuditedAsync(HttpContext context, IWorkflowOperations operations, ActionModel request, string? reason)
    {
        var (service, key) = request.Address;
        var (action, auditError) = GatewayAudit.Begin(
            context, $"workflows {request.Verb} {service} {key}" + (reason is null ? "" : $" --reason {reason}"));
        if (action is null)
        {
            return new(
                StatusCodes.Status503ServiceUnavailable, "not-audited", $"The instance was not changed, because the action cannot be audited: {auditError}");
        }

        PageError? error;
        try
        {
            var status = await (request.Verb switch
            {
                Resume => operations.ResumeAsync(service, key, context.RequestAborted),
                Retry => operations.RetryAsync(service, key, context.RequestAborted),
                Cancel => operations.CancelAsync(service, key, context.RequestAborted),
                _ => operations.TerminateAsync(service, key, reason, context.RequestAborted),
            });
            error = status.Phase == WorkflowPhase.NotStarted ? WorkflowPages.CreateNotFound(request.Address) : null;
        }
        catch (MeshException exception)
        {
            error = WorkflowPages.ToError(exception);
        }
        catch (Exception exception)
        {
            action.End(exception is OperationCanceledException ? "unfinished" : "failed", exception.GetType().Name);
            throw;
        }

        action.End(error is null ? "done" : "failed", error?.Code);
        return error;
    }
}

/// <summary>An action that an operator has requested for an instance.</summary>
internal sealed record ActionModel(InstanceAddress Address, string Verb)
{
    /// <summary>Why the request is invalid; null if it is valid.</summary>
    public PageError? Error => Verb is WorkflowActions.Resume or WorkflowActions.Retry
        or WorkflowActions.Cancel or WorkflowActions.Terminate
        ? Address.Error
        : new(StatusCodes.Status400BadRequest, "invalid-query", "The action must be resume, retry, cancel or terminate.");
}
